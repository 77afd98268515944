/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.replica;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.membership.LocalNodeIdentity;
import io.quorummq.control.split.Splits;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.peer.PeerClient;
import java.nio.file.Path;

/**
 * What the lifecycles of all replicas on a node share.
 *
 * @param data the node's data directory
 */
public record ReplicaContext(
        Path data,
        LocalNodeIdentity identity,
        ReplicatedLayout layout,
        Splits splits,
        PeerClient peers,
        Scheduler scheduler) {}
