/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.quorummq.core.queue.Broker;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;

/**
 * The live view of a node's brokers, one for each shard that the node leads.
 *
 * @param shardCount supplies the number of shards in the cluster
 * @param shardOf returns the number of the shard on which a tenant lives
 * @param brokerOf returns the broker of a shard, or empty unless this node is the leader of that shard
 */
public record ShardBrokers(
        IntSupplier shardCount, ToIntFunction<TenantName> shardOf, IntFunction<Optional<Broker>> brokerOf) {}
