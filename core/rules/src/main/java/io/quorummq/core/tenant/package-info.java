/* SPDX-License-Identifier: Apache-2.0 */
/** Tenants and their quotas, independent of the broker that stores them. */
@NullMarked
package io.quorummq.core.tenant;

import org.jspecify.annotations.NullMarked;
