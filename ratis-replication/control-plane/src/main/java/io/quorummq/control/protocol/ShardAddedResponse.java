/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

/** The response to a request that adds a shard, with the number of the new shard. */
public record ShardAddedResponse(int shard) {}
