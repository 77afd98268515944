/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

/**
 * The response to {@link AdminCommands#SHARD_DISCARD}.
 *
 * @param isComplete false if time ran out before the requested messages were discarded
 */
public record OutboxDiscardResponse(long discarded, boolean isComplete) {}
