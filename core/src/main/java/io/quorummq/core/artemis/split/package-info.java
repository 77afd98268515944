/* SPDX-License-Identifier: Apache-2.0 */
/** Separates the stored data of one tenant from that of the others when a shard is split. */
@NullMarked
package io.quorummq.core.artemis.split;

import org.jspecify.annotations.NullMarked;
