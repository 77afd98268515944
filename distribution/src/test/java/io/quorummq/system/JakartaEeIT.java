/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.DRAIN_MAX;
import static io.quorummq.system.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.MissingPrerequisite;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes numbers through three message-driven beans on WildFly: from {@code orders} to {@code invoices}, to {@code ledger} on
 * WildFly's own broker, and back to {@code done}. The last two commit in two phases. Each fault strikes while both have a
 * prepared transaction on either side of the commit decision, and other transactions are running.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@LongGroup.JakartaEe
final class JakartaEeIT {
    private static final Logger LOG = LoggerFactory.getLogger(JakartaEeIT.class);
    private static final List<String> PAUSES =
            List.of("ledger-undecided", "ledger-decided", "done-undecided", "done-decided");
    private static final int BATCH = 100;

    private final List<String> sent = new ArrayList<>();

    @TempDir
    Path directory;

    @TempDir
    Path serverDirectory;

    private LocalCluster cluster;

    @Test
    void eachNumberIsProcessedOnceThroughALeaderKillARollingRestartAndAServerCrash() throws Exception {
        WildFly.requireDownloaded();
        if (!Files.isExecutable(HaProxy.PROGRAM)) {
            MissingPrerequisite.skipTest(HaProxy.PROGRAM + " is not installed");
        }
        TestCluster.in(directory).use(created -> {
            cluster = created;
            cluster.startAll();
            cluster.awaitHealthy(PATIENCE);
            var nodes = cluster.nodes().stream()
                    .<Function<Port, String>>map(node -> node::at)
                    .toList();
            try (var proxy = new HaProxy(directory, nodes);
                    var server = new WildFly(
                            serverDirectory, URI.create("tcp://" + proxy.at(Port.CORE)), createQueuesAndUser())) {
                proxy.awaitStarted();
                server.start();
                killLeader();
                restartEachNode();
                crash(server);

                // A further batch pushes out any copy that is still in the ledger.
                send(BATCH);
                awaitEachNumberOnce("the last batch");
            }
        });
    }

    private Credential createQueuesAndUser() throws Exception {
        var leader = cluster.awaitLeader(PATIENCE);
        for (var queue : List.of("orders", "invoices", "done")) {
            cluster.cmq(leader).createQueue(queue, Map.of()).join();
        }
        var added = leader.command(
                "credential",
                "add",
                "shop",
                "--secret-key=keyOfTheTestUser",
                "--consume=orders",
                "--send=invoices",
                "--consume=invoices",
                "--send=done");
        assertThat(added.exitCode()).as(added.err()).isZero();
        return new Credential("shop", "keyOfTheTestUser");
    }

    private void killLeader() throws Exception {
        var prepared = pauseTransactions();
        var leader = cluster.awaitLeader(PATIENCE);
        send(BATCH);
        leader.kill();
        cluster.awaitOtherLeader(leader, PATIENCE);
        resumeTransactions(prepared);
        awaitEachNumberOnce("the kill of the leader, which is still down");
        leader.start();
        cluster.awaitHealthy(PATIENCE);
    }

    private void restartEachNode() throws Exception {
        for (var node : cluster.nodes()) {
            var prepared = pauseTransactions();
            send(BATCH);
            node.terminate();
            node.awaitExit(PATIENCE);
            resumeTransactions(prepared);
            node.start();
            cluster.awaitHealthy(PATIENCE);
        }
        awaitEachNumberOnce("the rolling restart");
    }

    private void crash(WildFly server) throws Exception {
        var prepared = pauseTransactions();
        send(BATCH);
        server.kill();
        resumeTransactions(prepared);
        server.start();
        awaitEachNumberOnce("the crash of WildFly");
    }

    /** Returns the branches of the paused transactions. */
    private List<Xid> pauseTransactions() throws IOException {
        for (var pause : PAUSES) {
            Files.createFile(serverDirectory.resolve(pause + ".requested"));
        }
        patiently().until(() -> {
            send(PAUSES.size());
            return PAUSES.stream().allMatch(pause -> Files.exists(serverDirectory.resolve(pause + ".paused")));
        });
        return patiently().until(this::branchesInDoubt, branches -> branches.size() == PAUSES.size());
    }

    private void resumeTransactions(List<Xid> prepared) throws Exception {
        assertThat(branchesInDoubt()).as("the branches after the fault").containsAll(prepared);
        for (var pause : PAUSES) {
            Files.delete(serverDirectory.resolve(pause + ".paused"));
        }
    }

    private void awaitEachNumberOnce(String step) throws Exception {
        patiently().alias("after " + step).untilAsserted(() -> {
            assertThat(branchesInDoubt()).as("branches in doubt").isEmpty();
            assertThat(browse("done")).containsAll(sent);
            for (var queue : List.of("orders", "invoices")) {
                var left = cluster.cmq(cluster.awaitLeader(PATIENCE))
                        .queueAttributes(queue)
                        .join();
                assertThat(left.activeMessages() + left.inactiveMessages())
                        .as("messages in " + queue)
                        .isZero();
            }
        });
        assertThat(browse("done")).as("after " + step).containsExactlyInAnyOrderElementsOf(sent);
        LOG.info("After {}, each of {} numbers has been processed once", step, sent.size());
    }

    private static ConditionFactory patiently() {
        return await().atMost(DRAIN_MAX).pollInterval(Duration.ofSeconds(2));
    }

    private void send(int count) throws InterruptedException {
        try (var factory = factory();
                var context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            var orders = context.createQueue("orders");
            for (var i = 0; i < count; i++) {
                var number = Integer.toString(sent.size());
                context.createProducer().send(orders, number);
                sent.add(number);
            }
            context.commit();
        }
    }

    private List<String> browse(String queue) throws Exception {
        try (var factory = factory();
                var context = factory.createContext()) {
            var bodies = new ArrayList<String>();
            var messages = context.createBrowser(context.createQueue(queue)).getEnumeration();
            while (messages.hasMoreElements()) {
                bodies.add(((Message) messages.nextElement()).getBody(String.class));
            }
            return bodies;
        }
    }

    private List<Xid> branchesInDoubt() throws Exception {
        try (var factory = factory();
                var connection = factory.createXAConnection()) {
            return List.of(connection.createXASession().getXAResource().recover(XAResource.TMSTARTRSCAN));
        }
    }

    private ActiveMQConnectionFactory factory() throws InterruptedException {
        var login = cluster.access().credential();
        return new ActiveMQConnectionFactory(
                "tcp://" + cluster.awaitLeader(PATIENCE).at(Port.CORE), login.secretId(), login.secretKey());
    }
}
