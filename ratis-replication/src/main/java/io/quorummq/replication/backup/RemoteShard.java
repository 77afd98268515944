/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A shard that a backup fetches from other nodes.
 *
 * @param leader supplies the endpoint of the shard's current leader, if it is known
 */
public record RemoteShard(String name, PeerClient peers, Supplier<Optional<NodeAddress>> leader) {}
