/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that one {@code config apply} revokes a permission on all shards of a cluster that is in use, for good. */
@LongGroup.Failover
final class LiveConfigurationIT {
    private static final String SETTINGS = """
            <security-settings>
              <security-setting match="#">
                <permission type="send" roles="staff,intern"/>
                <permission type="consume" roles="staff,intern"/>
              </security-setting>
            </security-settings>
            <addresses>
              <address name="work"><anycast><queue name="work"/></anycast></address>
              <address name="payroll"><anycast><queue name="payroll"/></anycast></address>
            """;
    private static final String OF_TENANT = """
            <addresses>
              <address name="acme.work"><anycast><queue name="acme.work"/></anycast></address>
              <address name="acme.payroll"><anycast><queue name="acme.payroll"/></anycast></address>
            """;

    /** Each prefix names the queues of one shard. */
    private static final List<String> PREFIXES = List.of("", "acme.");

    @TempDir
    private Path directory;

    @Test
    void removedPermissionAppliesAtOnceDisconnectsNobodyElseAndSurvivesKillingAllNodes() throws Exception {
        new TestCluster(TestCluster.in(directory).settings().withShards(2)).use(cluster -> {
            cluster.disableLeaderBalancing();
            for (var each : cluster.nodes()) {
                new BrokerXmlEditor(each.home()).replace("<addresses>", SETTINGS);
            }
            cluster.startAll();
            cluster.awaitHealthy(PATIENCE);
            var node = cluster.followers().get(0);
            cluster.shards().createTenant("acme", 1);
            for (var role : List.of("staff", "intern")) {
                run(cluster, node, "credential", "add", role, "--secret-key=keyOfTheTestUser", "--role=" + role);
                run(
                        cluster,
                        node,
                        "credential",
                        "add",
                        "acme-" + role,
                        "--secret-key=keyOfTheTestUser",
                        "--role=" + role,
                        "--tenant=acme");
            }
            var granted =
                    Files.readString(node.home().resolve("etc/broker.xml")).replace("<addresses>", OF_TENANT);
            var file = Files.writeString(directory.resolve("next.xml"), granted);
            run(cluster, node, "config", "apply", file.toString());

            var absent = cluster.followers().stream()
                    .filter(other -> !other.equals(node))
                    .findFirst()
                    .orElseThrow();
            absent.kill();
            cluster.awaitOtherLeader(1, absent, PATIENCE);
            Files.writeString(file, granted.replace("staff,intern", "staff"));
            revokeUnderLoad(cluster, node, file);

            cluster.killAll();
            cluster.startAll();
            cluster.awaitHealthy(PATIENCE);
            cluster.shards().transfer(1, absent);
            for (var prefix : PREFIXES) {
                try (var intern = connect(amqp(node), prefix, "intern");
                        var staff = connect(amqp(node), prefix, "staff")) {
                    var denied = intern.createSession(Session.AUTO_ACKNOWLEDGE);
                    var payroll = denied.createQueue(prefix + "payroll");
                    assertThatThrownBy(() -> denied.createConsumer(payroll)).isInstanceOf(JMSSecurityException.class);
                    assertThatThrownBy(() -> denied.createProducer(payroll).send(denied.createTextMessage("no")))
                            .isInstanceOf(JMSSecurityException.class);
                    var allowed = staff.createSession(Session.AUTO_ACKNOWLEDGE);
                    var kept = allowed.createConsumer(payroll).receive(PATIENCE.toMillis());
                    assertThat(kept.getBody(String.class)).isEqualTo("before");
                }
            }
        });
    }

    private static void revokeUnderLoad(LocalCluster cluster, LocalNode node, Path file) throws Exception {
        try (var first = new Traffic(core(node), "");
                var second = new Traffic(amqp(node), "acme.");
                var firstIntern = new Intern(amqp(node), "");
                var secondIntern = new Intern(core(node), "acme.")) {
            first.awaitProgress();
            second.awaitProgress();

            var output = run(cluster, node, "config", "apply", file.toString());

            // There is no wait here: the command returns only when every shard has the change.
            firstIntern.assertSendIsDenied();
            secondIntern.assertSendIsDenied();
            assertThat(output).contains("- permission type=send roles=staff,intern", "Applied revision 2");
            firstIntern.assertConsumerIsClosed();
            secondIntern.assertConsumerIsClosed();
            first.stopAndVerify();
            second.stopAndVerify();
        }
    }

    private static String run(LocalCluster cluster, LocalNode node, String... words) throws Exception {
        var result = cluster.command(node, words);
        assertThat(result.exitCode()).as("%s", result).isZero();
        return result.out();
    }

    /** The clients do not reconnect, so that they cannot hide a closed connection. */
    private static ConnectionFactory amqp(LocalNode node) {
        return new JmsConnectionFactory("amqp://" + node.at(Port.AMQP) + "?jms.connectTimeout=60000");
    }

    private static ConnectionFactory core(LocalNode node) {
        return new ActiveMQConnectionFactory("tcp://" + node.at(Port.CORE));
    }

    private static Connection connect(ConnectionFactory factory, String prefix, String role) throws JMSException {
        var login = new Credential(prefix.replace('.', '-') + role, "keyOfTheTestUser");
        var connection = factory.createConnection(login.secretId(), login.secretKey());
        connection.start();
        return connection;
    }

    /** A producer and a consumer of the role that keeps its permissions, which run as fast as they can. */
    private static final class Traffic implements AutoCloseable {
        private final Connection connection;
        private final List<JMSException> failures = new CopyOnWriteArrayList<>();
        private final AtomicLong received = new AtomicLong();
        private final FutureTask<Long> sending;
        private volatile boolean isStopped;

        Traffic(ConnectionFactory factory, String prefix) throws JMSException {
            connection = connect(factory, prefix, "staff");
            connection.setExceptionListener(failures::add);
            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            var work = session.createQueue(prefix + "work");
            var producer = session.createProducer(work);
            connection
                    .createSession(Session.AUTO_ACKNOWLEDGE)
                    .createConsumer(work)
                    .setMessageListener(message -> received.incrementAndGet());
            sending = new FutureTask<>(() -> {
                var sent = 0L;
                for (; !isStopped; sent++) {
                    producer.send(session.createTextMessage("work"));
                }
                return sent;
            });
            new Thread(sending, "traffic").start();
        }

        void awaitProgress() {
            var before = received.get();
            await().atMost(PATIENCE).until(() -> received.get() > before + 50 || sending.isDone());
        }

        void stopAndVerify() throws Exception {
            awaitProgress();
            isStopped = true;
            long sent = sending.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            await().atMost(PATIENCE).until(() -> received.get() >= sent || !failures.isEmpty());
            assertThat(failures).isEmpty();
            assertThat(received).hasValue(sent);
        }

        @Override
        public void close() throws JMSException {
            isStopped = true;
            connection.close();
        }
    }

    /** An open producer and an open consumer of the role that loses its permissions, each on its own connection. */
    private static final class Intern implements AutoCloseable {
        private final Connection sending;
        private final Connection receiving;
        private final Session session;
        private final MessageProducer producer;
        private final CountDownLatch isClosed = new CountDownLatch(1);

        Intern(ConnectionFactory factory, String prefix) throws JMSException {
            sending = connect(factory, prefix, "intern");
            receiving = connect(factory, prefix, "intern");
            receiving.setExceptionListener(failure -> isClosed.countDown());
            session = sending.createSession(Session.AUTO_ACKNOWLEDGE);
            var payroll = session.createQueue(prefix + "payroll");
            producer = session.createProducer(payroll);
            producer.send(session.createTextMessage("before"));
            var unacknowledged = receiving
                    .createSession(Session.CLIENT_ACKNOWLEDGE)
                    .createConsumer(payroll)
                    .receive(PATIENCE.toMillis());
            assertThat(unacknowledged).isNotNull();
        }

        void assertSendIsDenied() {
            assertThatThrownBy(() -> producer.send(session.createTextMessage("after")))
                    .isInstanceOf(JMSSecurityException.class);
        }

        void assertConsumerIsClosed() throws InterruptedException {
            assertThat(isClosed.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }

        @Override
        public void close() throws JMSException {
            sending.close();
            receiving.close();
        }
    }
}
