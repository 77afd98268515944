/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.replica;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.membership.NodeIdentity;
import io.quorummq.control.shard.DataDirectory;
import io.quorummq.control.split.Splits;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.peer.PeerClient;

/** What the lifecycles of all replicas on a node share. */
public record ReplicaContext(
        DataDirectory data,
        NodeIdentity identity,
        ReplicatedLayout layout,
        Splits splits,
        PeerClient peers,
        Scheduler scheduler) {}
