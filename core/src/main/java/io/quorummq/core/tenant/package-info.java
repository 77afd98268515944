/* SPDX-License-Identifier: Apache-2.0 */
/** Tenants and what each may use, whatever broker keeps them. */
@NullMarked
package io.quorummq.core.tenant;

import org.jspecify.annotations.NullMarked;
