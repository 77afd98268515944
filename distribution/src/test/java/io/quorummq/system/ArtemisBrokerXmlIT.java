/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the unchanged {@code broker.xml} of an Artemis instance on nodes that each have their own network. It must not
 * share a group with the tests of the console, because Chromium cancels its requests when a network is added.
 */
@LongGroup.Failover
class ArtemisBrokerXmlIT {
    private static final Path FILE =
            Path.of("..", "core", "src", "test", "resources", "artemis-instance", "broker.xml");

    @Test
    void threeNodesServeWithSameArtemisBrokerXml(@TempDir Path directory) throws Exception {
        TestCluster.in(directory).with(Set.of(FaultPrerequisite.NETWORK)).use(cluster -> {
            for (var node : cluster.nodes()) {
                Files.copy(FILE, node.home().resolve("etc/broker.xml"), StandardCopyOption.REPLACE_EXISTING);
            }
            cluster.startAll();
            cluster.awaitHealthy(TestCluster.PATIENCE);
            var leader = cluster.awaitLeader(TestCluster.PATIENCE);
            try (var cmq = cluster.cmq(cluster.followers().get(0))) {
                cmq.createQueue("orders", Map.of()).get(10, TimeUnit.SECONDS);
                cmq.sendMessage("orders", "by CMQ", Duration.ZERO).get(10, TimeUnit.SECONDS);
            }
            try (var jms = jms(
                    leader,
                    cluster.access().credential().secretId(),
                    cluster.access().credential().secretKey())) {
                jms.createProducer().send(jms.createQueue("orders"), "by JMS");
            }

            leader.kill();

            var next = cluster.awaitOtherLeader(leader, TestCluster.PATIENCE);
            try (var jms = jms(
                            next,
                            cluster.access().credential().secretId(),
                            cluster.access().credential().secretKey());
                    var consumer = jms.createConsumer(jms.createQueue("orders"))) {
                assertThat(consumer.receiveBody(String.class, 10_000)).isEqualTo("by CMQ");
                assertThat(consumer.receiveBody(String.class, 10_000)).isEqualTo("by JMS");
            }
        });
    }

    private static JMSContext jms(LocalNode node, String user, String password) {
        return new ActiveMQConnectionFactory("tcp://" + node.at(Port.CORE)).createContext(user, password);
    }
}
