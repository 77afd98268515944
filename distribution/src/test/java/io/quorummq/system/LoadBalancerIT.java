/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.system.FailoverClients.Library;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.MissingPrerequisite;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs every client library of the manual, with its documented URL, behind HAProxy while nodes fail. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@LongGroup.Clients
final class LoadBalancerIT {
    private static final Path TEST_TOOLS = Path.of("test-tools/target/classes").toAbsolutePath();

    @TempDir
    Path directory;

    @BeforeAll
    static void requirePrograms() throws Exception {
        TestPrerequisites.programs("node", "npm");
        TestPrerequisites.pythonModules("proton", "stomp", "paho.mqtt.client");
        if (!Files.isExecutable(HaProxy.PROGRAM)) {
            MissingPrerequisite.skipTest(HaProxy.PROGRAM + " is not installed");
        }
    }

    @Test
    void clientsWithOneAddressContinueAndLoseNothingWhenNodesFail() throws Exception {
        var libraries = DistributionLauncher.assembledDirectory().resolve("lib");
        TestCluster.in(directory).use(cluster -> {
            for (var node : cluster.nodes()) {
                new BrokerXmlEditor(node.home()).replace("protocols=CORE,", "protocols=STOMP,MQTT,CORE,");
            }
            cluster.startAll();
            var spring = ExternalClientProgram.springBoot(directory);
            cluster.awaitHealthy(TestCluster.PATIENCE);

            var credential = cluster.access().credential();
            var nodes = cluster.nodes().stream()
                    .<Function<Port, String>>map(node -> node::at)
                    .toList();
            try (var proxy = new HaProxy(directory, nodes);
                    var clients = new FailoverClients(directory, proxy::at, credential)) {
                try {
                    proxy.awaitStarted();
                    createBacklogQueue(proxy, credential);
                    var follower = cluster.followers().get(0);
                    admitOthers(cluster, proxy, follower, false);
                    clients.start(spring, libraries + "/*:" + TEST_TOOLS);
                    clients.awaitProgress("Through the follower " + follower);

                    killFollower(cluster, proxy, clients, follower);
                    killLeader(cluster, clients);
                    freezeLeader(cluster, clients);
                    clients.stop();
                    assertBacklogContains(clients.confirmedBacklog(), proxy, credential);
                } catch (Exception | AssertionError e) {
                    e.addSuppressed(new AssertionError("The log of HAProxy:\n" + proxy.log()));
                    throw e;
                }
            }
        });
    }

    private static void createBacklogQueue(HaProxy proxy, Credential credential) throws Exception {
        var endpoint = URI.create("http://" + proxy.at(Port.CMQ));
        try (var cmq = CmqClient.blocking(endpoint, credential, InstantSource.system(), new SecureRandom())) {
            cmq.createQueue(FailoverClients.BACKLOG, Map.of()).get();
        }
    }

    private static void admitOthers(LocalCluster cluster, HaProxy proxy, LocalNode except, boolean isAdmitted)
            throws IOException {
        for (var node : cluster.nodes()) {
            if (node != except) {
                proxy.admit(node.label(), isAdmitted);
            }
        }
    }

    private static void killFollower(LocalCluster cluster, HaProxy proxy, FailoverClients clients, LocalNode follower)
            throws Exception {
        assertThat(proxy.nodesInUse()).as("the nodes that have clients").containsExactly(follower.label());
        admitOthers(cluster, proxy, follower, true);

        follower.kill();

        assertClientsContinueAtOnce(clients, "After the follower " + follower + " was killed");
        restart(cluster);
    }

    private static void killLeader(LocalCluster cluster, FailoverClients clients) throws Exception {
        var leader = cluster.awaitLeader(TestCluster.PATIENCE);

        leader.kill();

        assertClientsContinueAtOnce(clients, "After the leader " + leader + " was killed");
        restart(cluster);
    }

    /** A client can wait for its call timeout here, if it reconnects to the frozen node before HAProxy has noticed. */
    private static void freezeLeader(LocalCluster cluster, FailoverClients clients) throws Exception {
        var leader = cluster.awaitLeader(TestCluster.PATIENCE);

        leader.pause();

        clients.awaitProgress("After the leader " + leader + " was frozen");
    }

    private static void restart(LocalCluster cluster) throws Exception {
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
    }

    private static void assertClientsContinueAtOnce(FailoverClients clients, String step) throws IOException {
        clients.awaitProgress(step);
        for (var library : List.of(Library.SPRING, Library.ARTEMIS)) {
            assertThat(clients.errors(library))
                    .as("%s: %s, it must not wait for its call timeout", library, step)
                    .noneMatch(error -> error.contains("AMQ219013") || error.contains("AMQ219014"));
        }
    }

    private static void assertBacklogContains(Set<String> missing, HaProxy proxy, Credential credential)
            throws JMSException {
        var factory = new JmsConnectionFactory("failover:(amqp://" + proxy.at(Port.AMQP) + ")");
        try (var context = factory.createContext(credential.secretId(), credential.secretKey())) {
            var consumer = context.createConsumer(context.createQueue(FailoverClients.BACKLOG));
            while (!missing.isEmpty()) {
                var message = consumer.receive(TestCluster.PATIENCE.toMillis());
                assertThat(message)
                        .as("confirmed messages are lost: %s", missing)
                        .isNotNull();
                missing.remove(text(message));
            }
        }
    }

    private static String text(Message message) throws JMSException {
        return message instanceof TextMessage text ? text.getText() : new String(message.getBody(byte[].class), UTF_8);
    }
}
