/* SPDX-License-Identifier: Apache-2.0 */
/** Moves a tenant to a new shard while it is in use. {@link io.quorummq.node.split.Splits} describes the steps. */
@NullMarked
package io.quorummq.node.split;

import org.jspecify.annotations.NullMarked;
