/* SPDX-License-Identifier: Apache-2.0 */
/** Moves a tenant to a new shard while it is in use. {@link io.quorummq.control.split.Splits} describes the steps. */
@NullMarked
package io.quorummq.control.split;

import org.jspecify.annotations.NullMarked;
