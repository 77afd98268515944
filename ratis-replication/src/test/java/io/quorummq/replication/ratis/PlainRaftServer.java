/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.replication.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;

/** Builds a Ratis server with default settings that is the only member of its group. */
final class PlainRaftServer {
    static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

    private PlainRaftServer() {}

    /** Returns a server that has not been started yet. */
    static RaftServer create(Path directory, String name, StateMachine stateMachine) throws IOException {
        var port = FreePort.next();
        var self = RaftPeerId.valueOf(name);
        var group = RaftGroup.valueOf(
                GROUP,
                RaftPeer.newBuilder()
                        .setId(self)
                        .setAddress("127.0.0.1:" + port)
                        .build());
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, port);
        return RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(group)
                .setStateMachine(stateMachine)
                .setProperties(properties)
                .setParameters(new Parameters())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
    }
}
