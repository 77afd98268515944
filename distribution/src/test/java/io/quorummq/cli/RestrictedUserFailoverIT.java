/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.system.TestCluster;
import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a restricted user has the same access through a follower before and after the leader is killed. */
@LongGroup.Failover
final class RestrictedUserFailoverIT {
    @Test
    void restrictionSurvivesTheLossOfTheLeader(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.in(directory).create()) {
            for (var node : cluster.nodes()) {
                new BrokerXmlEditor(node.home()).replace("protocols=CORE,[A-Z,]+;", RestrictedUserTest.ALL_PROTOCOLS);
            }
            cluster.startAll();
            cluster.awaitHealthy(ShardedCluster.PATIENCE);
            var follower = cluster.followers().get(0);
            var added = follower.command(RestrictedClients.ADD_USER.split(" "));
            assertThat(added.exitCode()).as(added.err()).isZero();
            var clients = new RestrictedClients(
                    follower.socketAddress(Port.CORE).getPort(),
                    follower.socketAddress(Port.CMQ).getPort(),
                    cluster.access().credential());
            clients.verify(directory);

            var leader = cluster.awaitLeader(ShardedCluster.PATIENCE);
            leader.kill();
            cluster.awaitOtherLeader(leader, ShardedCluster.PATIENCE);
            await().atMost(ShardedCluster.PATIENCE).until(follower::isReady);

            clients.verify(directory);
        }
    }
}
