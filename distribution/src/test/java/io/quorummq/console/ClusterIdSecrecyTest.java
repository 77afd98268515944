/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.Port;
import io.quorummq.queues.TestNode;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import java.nio.file.Path;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a peer port without certificates serves only those who can read the instance directory. */
final class ClusterIdSecrecyTest {
    private static TestNode node;
    private static ClusterConfiguration cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new TestNode(directory, xml -> xml);
        cluster = ClusterConfiguration.read(node.home().cluster());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void consoleShowsNeitherTheClusterIdNorAMemberId() throws Exception {
        var console = ConsoleClient.of("127.0.0.1:" + node.port(Port.ADMIN)).loggedIn(TestNode.CREDENTIAL);
        var member =
                new IdentityFiles(node.home().data()).identity().orElseThrow().member();

        assertThat(console.call("DescribeCluster", Map.of()).body())
                .contains("\"n1\"")
                .doesNotContain(cluster.clusterId().toString(), member.toString());
    }

    @Test
    void statusReportShowsOnlyTheBeginningOfTheClusterId() {
        var id = cluster.clusterId().toString();

        assertThat(InProcessCommand.run(node.home(), "cluster", "status").output())
                .contains("cluster " + id.substring(0, 8))
                .doesNotContain(id);
    }

    @Test
    void peerPortDoesNotServeTheAdministrationOfRatis() {
        var channel = NettyChannelBuilder.forAddress(
                        cluster.own().host(), cluster.own().port())
                .proxyDetector(address -> null)
                .usePlaintext()
                .build();
        try {
            var ratis = AdminProtocolServiceGrpc.newBlockingStub(channel);

            assertThatThrownBy(() -> ratis.groupList(GroupListRequestProto.getDefaultInstance()))
                    .hasMessageContaining("UNIMPLEMENTED: this port serves only the nodes");
        } finally {
            channel.shutdownNow();
        }
    }
}
