/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.reflect.ClassReplacement;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.ratis.FollowerLag;
import io.quorummq.replication.snapshot.DiskSpace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.ExitUtils;

/**
 * This node's identity, which is the same in all shards (Raft groups), and the resources that its shards share.
 *
 * @param data the node's data directory
 * @param space the free space on the disk that contains the data directory
 * @param port the peer port, which serves other services alongside Raft
 * @param peers the client for calls to other nodes
 * @param nanoTicker a monotonic clock in nanoseconds
 */
public record LocalNodeContext(
        Member self,
        Path data,
        DiskSpace space,
        RaftSettings settings,
        PeerPort port,
        PeerClient peers,
        LongSupplier nanoTicker,
        HaltHandler halt) {
    static {
        ClassReplacement.install(LocalNodeContext.class, ExitUtils.class, "PureJavaCrc32C");
        ClassReplacement.install(LocalNodeContext.class, SegmentedRaftLogFormat.class, "SegmentedRaftLogOutputStream");
    }

    /**
     * Checks that the peer port is available.
     *
     * @throws IOException if another process is using the port
     */
    void requirePort() throws IOException {
        try (var probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(self.host(), self.port()));
        } catch (IOException e) {
            throw new IOException("cannot listen for the other nodes on " + self.address() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Creates this node's Raft server without starting it.
     *
     * @param directory the directory in which Ratis keeps its own files
     * @param alone whether this node is the only one that can be elected
     */
    RaftServer server(RaftGroup group, StateMachine machine, Path directory, boolean alone, FollowerLag lag)
            throws IOException {
        // By default, Ratis terminates the process if a port is in use, and on any uncaught exception in any thread.
        ExitUtils.disableSystemExit();
        ExitUtils.setTerminateOnUncaughtException(false);
        var properties = settings.properties(directory, self.host(), self.port(), alone);
        RaftSettings.assertSafe(properties);
        var parameters = port.raftParameters(self.id());
        parameters.put(FollowerLag.class.getName(), lag, FollowerLag.class);
        return RaftServer.newBuilder()
                .setServerId(RaftPeerConverter.peerId(self.id()))
                .setGroup(group)
                .setStateMachineRegistry(id -> machine)
                .setProperties(properties)
                .setParameters(parameters)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
    }
}
