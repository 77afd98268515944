/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.LoginOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.qpid.jms.policy.JmsDefaultPrefetchPolicy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the loads of JMS applications: the patterns of {@code bench}, large messages and TLS. */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class BenchPatternTest {
    private static final String QUEUE = "quorummq-bench";
    private static final String PASSWORD = "changeit";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final Observer observer = new Observer();
    private int runs;

    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @CsvSource({"amqp, --outstanding=1", "amqp, --drain", "tcp, --outstanding=4", "tcp, --drain"})
    void transactedPatternCommitsEachMessageAndDeletesItsQueue(String scheme, String option) throws Exception {
        try (var broker = observedBroker()) {
            runClean(broker, scheme, "--pattern=transacted " + option, 40);

            assertThat(observer.transactions).hasSize(40);
            assertOnlyRemaining(broker, QUEUE);
        }
    }

    @ParameterizedTest
    @CsvSource({"amqp, --outstanding=4", "tcp, --outstanding=1 --text"})
    void requestReplyPatternRepliesToTemporaryQueue(String scheme, String options) throws Exception {
        try (var broker = observedBroker()) {
            runClean(broker, scheme, "--pattern=request-reply " + options, 40);

            assertThat(observer.queues)
                    .filteredOn(Queue::isTemporary)
                    .extracting(Queue::getMessagesAdded)
                    .containsExactly(40L);
            assertOnlyRemaining(broker, QUEUE);
        }
    }

    @ParameterizedTest
    @CsvSource({"amqp, --outstanding=1", "amqp, --drain", "tcp, --ack-every=7", "tcp, --drain"})
    void topicPatternDeliversToEveryDurableSubscriberAndDeletesTheTopic(String scheme, String option) throws Exception {
        try (var broker = observedBroker()) {
            runClean(broker, scheme, "--pattern=topic " + option, 120);

            assertThat(observer.queues)
                    .filteredOn(queue -> queue.getRoutingType() == RoutingType.MULTICAST && queue.isDurable())
                    .hasSize(3);
            assertOnlyRemaining(broker);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"transacted", "request-reply"})
    void messagesOfEarlierRunAreNotForwarded(String pattern) throws Exception {
        try (var broker = new PlainArtemis()) {
            var endpoint = "--endpoint=tcp://127.0.0.1:" + broker.port();
            assertThat(run(endpoint, "--messages=3", "--no-consume")).isZero();

            assertThat(run(endpoint, "--messages=5", "--pattern=" + pattern))
                    .as(err.toString())
                    .isZero();
            assertThat(out.toString()).contains("5 confirmed, 0 missing, 0 twice, 3 messages of others");
        }
    }

    @Test
    void producerStopsAtItsWindowWhenConsumerFailsAndRoundStillCleansUp() throws Exception {
        observer.rejectsReplies = true;
        try (var broker = observedBroker()) {
            int code = run(
                    "--endpoint=tcp://127.0.0.1:" + broker.port(),
                    "--pattern=request-reply",
                    "--messages=100",
                    "--outstanding=2",
                    "--quiet=1");

            assertThat(code).isEqualTo(1);
            assertThat(err.toString()).contains("2 of 2 confirmed messages were never received");
            assertOnlyRemaining(broker, QUEUE);
        }
    }

    @Test
    void copyForOneSubscriberDoesNotReplaceThatOfAnother() {
        var tracker = new BenchMessageTracker(1, 2);
        tracker.confirmed(0, 0);

        assertThat(tracker.received(0, 0, 0)).isTrue();
        assertThat(tracker.received(0, 0, 0)).isFalse();
        assertThat(tracker.missing()).isEqualTo(1);
        assertThat(tracker.received(0, 0, 1)).isTrue();
        assertThat(tracker.missing()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"'', true", "?jms.receiveLocalOnly=false, false"})
    void amqpConsumersDrainOnlyIfTheUrlSaysSo(String options, boolean isLocalOnly) {
        assertThat(JmsConnector.amqp("amqp://127.0.0.1" + options, 1024).isReceiveLocalOnly())
                .isEqualTo(isLocalOnly);
    }

    @Test
    void largeMessagesPassOverTlsAndReportHidesPassword() throws Exception {
        var store = keyStore();
        // Without persistence, Artemis cannot deliver what it received as a large AMQP message.
        var options = ";amqpMinLargeMessageSize=-1;sslEnabled=true;keyStorePath=" + store;
        try (var broker = new PlainArtemis(options + ";keyStorePassword=" + PASSWORD)) {
            int code = run(
                    "--target=amqp=amqps://127.0.0.1:%d?transport.trustStoreLocation=%s&transport.trustStorePassword=%s"
                            .formatted(broker.port(), store, PASSWORD),
                    "--target=core=tcp://127.0.0.1:%d?sslEnabled=true&trustStorePath=%s&trustStorePassword=%s"
                            .formatted(broker.port(), store, PASSWORD),
                    "--pattern=transacted",
                    "--message-size=1048576",
                    "--messages=4",
                    "--json");

            assertThat(code).as(err.toString()).isZero();
            assertThat(out.toString())
                    .containsSubsequence("\"confirmed\":4,\"missing\":0", "\"confirmed\":4,\"missing\":0")
                    .contains("trustStorePassword=***")
                    .doesNotContain(PASSWORD);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 1024, 1000", "'', 1048576, 32", "?jms.prefetchPolicy.all=500, 1048576, 500"})
    void prefetchIsLimitedBySizeUnlessUrlSetsIt(String options, int messageBytes, int prefetch) {
        var policy = (JmsDefaultPrefetchPolicy)
                JmsConnector.amqp("amqp://127.0.0.1" + options, messageBytes).getPrefetchPolicy();

        assertThat(List.of(policy.getQueuePrefetch(), policy.getDurableTopicPrefetch()))
                .containsOnly(prefetch);
    }

    @ParameterizedTest
    @CsvSource({"'', true", "?sslEnabled=true, false"})
    void coreClientWithTlsIgnoresAnnouncedConnectors(String options, boolean usesTopology) {
        try (var factory = JmsConnector.core("tcp://127.0.0.1:61617" + options)) {
            assertThat(factory.isUseTopologyForLoadBalancing()).isEqualTo(usesTopology);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            failover:(amqps://a:5671,amqps://b:5672)      | a:9090 | b:9091
            failover:(amqps://a:5672,amqps://b:5673)      | a:9090 | b:9091
            (tcp://a:61617,tcp://b:61617)?sslEnabled=true | a:9090 | b:9090
            (tcp://a:61616,tcp://b:61617)?sslEnabled=true | a:9090 | b:9091
            (tcp://a:61617,tcp://b:61618)                 | a:9091 | b:9092
            """)
    void usualTlsPortIsNotTakenForPortOffset(String url, String first, String second) {
        assertThat(NodeList.of(url).orElseThrow().usualAdminEndpoints()).containsExactly(first, second);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            amqp | --pattern=fan                      | --pattern=fan, allowed: queue, transacted, request-reply, topic
            http | --pattern=topic                    | --pattern=topic requires core or AMQP, which target server
            amqp | --pattern=topic --no-consume       | --pattern=topic cannot be combined with --no-consume
            amqp | --pattern=topic --delay=1s         | cannot be combined with --delay
            amqp | --pattern=topic --subscriptions=2  | for JMS, use --pattern=topic
            tcp  | --pattern=transacted --queues=2    | cannot be combined with more than one queue
            tcp  | --pattern=transacted --ack-every=2 | cannot be combined with --ack-every
            tcp  | --pattern=request-reply --drain    | --pattern=request-reply cannot be combined with --drain
            """)
    void invalidCombinationIsUsageError(String scheme, String options, String text) throws Exception {
        try (var broker = new PlainArtemis()) {
            var endpoint = "--endpoint=" + scheme + "://127.0.0.1:" + broker.port();

            assertThat(run((endpoint + " --user=u --password=p " + options).split(" ")))
                    .isEqualTo(2);
            assertThat(err.toString()).contains(text);
            assertThat(broker.totalConnections()).isZero();
        }
    }

    private PlainArtemis observedBroker() throws Exception {
        var broker = new PlainArtemis();
        broker.server().registerBrokerPlugin(observer);
        return broker;
    }

    private void runClean(PlainArtemis broker, String scheme, String options, int receives) {
        var line = "--endpoint=%s://127.0.0.1:%d --messages=40 --producers=2 --consumers=3 --json %s"
                .formatted(scheme, broker.port(), options);

        assertThat(run(line.split(" "))).as(err.toString()).isZero();
        assertThat(err.toString()).doesNotContain("Failed to");
        assertThat(out.toString())
                .contains("\"confirmed\":40,\"missing\":0,\"duplicates\":0", "\"receives\":" + receives + ",");
    }

    private static void assertOnlyRemaining(PlainArtemis broker, String... addresses) {
        await().untilAsserted(() -> assertThat(broker.server().getPostOffice().getAddresses())
                .map(SimpleString::toString)
                .filteredOn(name -> !name.startsWith("activemq.") && !name.startsWith("$"))
                .containsExactly(addresses));
    }

    private Path keyStore() throws Exception {
        var store = directory.resolve("server.p12");
        var keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "SAN=ip:127.0.0.1",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(keytool.waitFor()).isZero();
        return store;
    }

    private int run(String... arguments) {
        var login = new LoginOptions(Map.of(), directory);
        return new CommandLine(new BenchCommand(login, InstantSource.system(), new Random(++runs)))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }

    /** Records the queues that are created in the broker and the transactions that send to a round's own queue. */
    private static final class Observer implements ActiveMQServerPlugin {
        private final List<Queue> queues = new CopyOnWriteArrayList<>();
        private final Set<Long> transactions = ConcurrentHashMap.newKeySet();
        private volatile boolean rejectsReplies;

        @Override
        public void afterCreateQueue(Queue queue) {
            queues.add(queue);
        }

        @Override
        public void beforeSend(
                ServerSession session, @Nullable Transaction tx, Message message, boolean direct, boolean noAutoCreate)
                throws ActiveMQException {
            if (rejectsReplies && !QUEUE.equals(message.getAddress())) {
                throw new ActiveMQException("replies are rejected");
            }
            if (tx != null && String.valueOf(message.getAddress()).startsWith(QUEUE + "-")) {
                transactions.add(tx.getID());
            }
        }
    }
}
