/* SPDX-License-Identifier: Apache-2.0 */
/** Which tenant has which address in the engine, and how much it uses. */
@NullMarked
package io.quorummq.core.artemis.tenant;

import org.jspecify.annotations.NullMarked;
