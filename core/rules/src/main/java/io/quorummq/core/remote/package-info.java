/* SPDX-License-Identifier: Apache-2.0 */
/** The questions that a shard asks the other shards of a spread tenant about their queues. */
@NullMarked
package io.quorummq.core.remote;

import org.jspecify.annotations.NullMarked;
