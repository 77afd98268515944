/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.Peers;
import io.quorummq.replication.ratis.FollowerLag;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.ExitUtils;

/**
 * This node as its shards see it: who it is in all of them, and what they share.
 *
 * @param data where all its data live
 * @param port what listens beside Raft
 * @param peers the way to the other nodes
 * @param nanoTicker a monotonic clock in nanoseconds
 */
public record LocalNode(
        Member self, Path data, RaftSettings settings, PeerPort port, Peers peers, LongSupplier nanoTicker, Halt halt) {
    /** @throws IOException another program has the port between nodes */
    void requirePort() throws IOException {
        try (var probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(self.host(), self.port()));
        } catch (IOException e) {
            throw new IOException("cannot listen for the other nodes on " + self.address() + ": " + e.getMessage(), e);
        }
    }

    /**
     * The Raft server of this node, not yet started.
     *
     * @param directory where Ratis keeps its own files
     * @param alone whether nobody else can be elected
     */
    RaftServer server(RaftGroup group, StateMachine machine, Path directory, boolean alone, FollowerLag lag)
            throws IOException {
        // Ratis would end the process when a port is taken, and would do so on any uncaught exception of any thread
        ExitUtils.disableSystemExit();
        ExitUtils.setTerminateOnUncaughtException(false);
        var properties = settings.properties(directory, self.host(), self.port(), alone);
        RaftSettings.assertSafe(properties);
        var parameters = port.raftParameters(self.id());
        parameters.put(FollowerLag.class.getName(), lag, FollowerLag.class);
        return RaftServer.newBuilder()
                .setServerId(Members.peerId(self.id()))
                .setGroup(group)
                .setStateMachineRegistry(id -> machine)
                .setProperties(properties)
                .setParameters(parameters)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
    }
}
