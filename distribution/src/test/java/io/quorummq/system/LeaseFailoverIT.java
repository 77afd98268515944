/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that time-based guarantees and deduplication survive a leader failure. All tests share one cluster. */
@LongGroup.Failover
final class LeaseFailoverIT {
    private static final int CALL_SECONDS_MAX = 30;
    /**
     * The tolerated lateness. Deadlines use the cluster time, which resumes from the last time that the new leader
     * applied, so they are late by at most the length of the outage.
     */
    private static final Duration LATE_MAX = Duration.ofSeconds(4);

    private static final Duration ROUNDING = Duration.ofSeconds(1);
    private static final int SENDS = 60;
    private static final List<String> MESSAGES =
            IntStream.range(0, SENDS).mapToObj(n -> "message " + n).toList();

    private static LocalCluster cluster;
    private static CmqClient cmq;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.in(directory).create();
        for (var node : cluster.nodes()) {
            new BrokerXmlEditor(node.home()).replace("protocols=CORE,", "protocols=STOMP,MQTT,CORE,");
        }
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
        cmq = cluster.cmq(cluster.nodes().get(0));
    }

    @AfterAll
    static void stop() {
        cmq.close();
        cluster.close();
    }

    /** Restores the cluster and directs calls to a follower, so that the called node is not the one that is killed. */
    @BeforeEach
    void connectToFollower() throws Exception {
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
        cmq.close();
        cmq = cluster.cmq(cluster.followers().get(0));
    }

    /**
     * All guarantees are checked across a single failover, because this test spends most of its time waiting for
     * deadlines.
     */
    @Test
    void failoverNeitherShortensNorDoublesLeasesAndDelays() throws Exception {
        var credential = cluster.access().credential();
        try (var stomp = new StompScenario(credential);
                var mqtt3 = new MqttScenario(credential, MqttTestClient.Version.MQTT3);
                var mqtt5 = new MqttScenario(credential, MqttTestClient.Version.MQTT5);
                var openWire = new OpenWireScenario(cluster.access())) {
            var scenarios = List.of(mqtt3, mqtt5, openWire, stomp);
            for (var scenario : scenarios) {
                scenario.prepare(cluster.awaitLeader(TestCluster.PATIENCE));
            }

            assertPromisesOutliveTheLeader();

            for (var scenario : scenarios) {
                scenario.verify(cluster.awaitLeader(TestCluster.PATIENCE));
            }
        }
    }

    private static void assertPromisesOutliveTheLeader() throws Exception {
        // Prepared first and checked last, so that it takes none of the time that the other guarantees measure.
        var changes = new LeaseChangeGuarantee();
        var promises = List.of(
                new GroupOrderGuarantee(),
                new AttributesGuarantee(),
                new LongPollGuarantee(),
                new DelayGuarantee(),
                new LeaseGuarantee(),
                changes);

        var outage = killLeader();

        for (var promise : promises) {
            promise.assertHolds();
        }
        for (var promise : promises) {
            promise.assertKept(outage);
        }
    }

    /** A guarantee that a client was given before the leader failed. */
    private interface ClientGuarantee {
        /** Checks the guarantee immediately after the failover. */
        void assertHolds() throws Exception;

        /** Checks the guarantee when its deadline is reached. */
        default void assertKept(Duration outage) throws Exception {}
    }

    /** A lease must expire on time, and its receipt handle must remain valid for deletion. */
    private static final class LeaseGuarantee implements ClientGuarantee {
        private static final String QUEUE = "leased";

        private final ReceivedMessage first;
        private final ReceivedMessage second;
        private final long leased;

        LeaseGuarantee() throws Exception {
            of(cmq.createQueue(QUEUE, Map.of("visibilityTimeout", "20")));
            of(cmq.sendMessage(QUEUE, "one", Duration.ZERO));
            of(cmq.sendMessage(QUEUE, "other", Duration.ZERO));
            first = receive(QUEUE, Duration.ofSeconds(5)).orElseThrow();
            second = receive(QUEUE, Duration.ofSeconds(5)).orElseThrow();
            leased = System.nanoTime();
        }

        @Override
        public void assertHolds() throws Exception {
            assertThat(receive(QUEUE, Duration.ZERO)).as("hidden from others").isEmpty();
            assertThat(of(cmq.queueAttributes(QUEUE)).inactiveMessages()).isEqualTo(2);
            of(cmq.deleteMessage(QUEUE, first.receiptHandle()));
        }

        @Override
        public void assertKept(Duration outage) throws Exception {
            var again = receive(QUEUE, Duration.ofSeconds(30)).orElseThrow();
            var after = Duration.ofNanos(System.nanoTime() - leased);
            assertThat(again.msgId()).isEqualTo(second.msgId());
            assertThat(again.dequeueCount()).isEqualTo(2);
            assertThat(again.firstDequeued()).isEqualTo(second.firstDequeued());
            assertTime(after, Duration.ofSeconds(20), outage);
            of(cmq.deleteMessage(QUEUE, again.receiptHandle()));
            assertEmpty(QUEUE);
        }
    }

    /** A leased message must keep the later messages of its group from consumers. */
    private static final class GroupOrderGuarantee implements ClientGuarantee {
        private static final String QUEUE = "grouped";
        private static final Duration WAIT = Duration.ofSeconds(10);

        private final ReceivedMessage first;

        GroupOrderGuarantee() throws Exception {
            // A queue that can be rewound keeps all of its messages on pages.
            of(cmq.createQueue(QUEUE, Map.of("orderedGroups", "1", "visibilityTimeout", "600", "rewindSeconds", "60")));
            var credential = cluster.access().credential();
            try (var factory = new ActiveMQConnectionFactory(cluster.access().coreUri());
                    var context = factory.createContext(credential.secretId(), credential.secretKey())) {
                for (var body : List.of("a1", "a2", "b1")) {
                    context.createProducer()
                            .setProperty("JMSXGroupID", body.substring(0, 1))
                            .send(context.createQueue(QUEUE), body);
                }
            }
            first = receive(QUEUE, WAIT).orElseThrow();
        }

        @Override
        public void assertHolds() throws Exception {
            assertThat(receive(QUEUE, WAIT).orElseThrow().body()).isEqualTo("b1");
            assertThat(of(cmq.queueAttributes(QUEUE)).number("heldBackMsgNum")).isOne();
            of(cmq.deleteMessage(QUEUE, first.receiptHandle()));
            assertThat(receive(QUEUE, WAIT).orElseThrow().body()).isEqualTo("a2");
        }
    }

    /** Extensions, releases and dead-lettering that were confirmed must remain in effect. */
    private static final class LeaseChangeGuarantee implements ClientGuarantee {
        private static final String QUEUE = "changed";
        private static final String DEAD = "changed-dead";

        private final String extended;

        LeaseChangeGuarantee() throws Exception {
            of(cmq.createQueue(DEAD, Map.of()));
            of(cmq.createQueue(
                    QUEUE,
                    Map.of(
                            "visibilityTimeout",
                            "600",
                            "deadLetterQueueName",
                            DEAD,
                            "policy",
                            "0",
                            "maxReceiveCount",
                            "9")));
            of(cmq.batchSendMessage(QUEUE, List.of("extended", "delayed", "dead", "released"), Duration.ZERO));
            // Without the extension, this lease would end before assertKept runs.
            extended = call("ReceiveMessage", Map.of("visibilityTimeout", "10")).text("receiptHandle");
            call("ExtendLease", Map.of("receiptHandle", extended, "visibilityTimeout", "600"));
            call("ReleaseMessage", Map.of("receiptHandle", nextHandle(), "delaySeconds", "110"));
            call("DeadLetterMessage", Map.of("receiptHandle", nextHandle(), "reason", "cannot be parsed"));
            call("ReleaseMessage", Map.of("receiptHandle", nextHandle()));
        }

        private static String nextHandle() throws Exception {
            return receive(QUEUE, Duration.ofSeconds(5)).orElseThrow().receiptHandle();
        }

        private static CmqReply call(String action, Map<String, String> parameters) throws Exception {
            var all = new HashMap<>(parameters);
            all.put("queueName", QUEUE);
            return of(cmq.call(action, all));
        }

        @Override
        public void assertHolds() throws Exception {
            var released = receive(QUEUE, Duration.ofSeconds(5)).orElseThrow();
            assertThat(released.body()).isEqualTo("released");
            assertThat(released.dequeueCount()).isEqualTo(2);
            assertThat(of(cmq.queueAttributes(QUEUE)).delayedMessages()).isEqualTo(1);
            assertThat(receive(DEAD, Duration.ofSeconds(5)).orElseThrow().deadLetterReason())
                    .isEqualTo("cannot be parsed");
        }

        @Override
        public void assertKept(Duration outage) throws Exception {
            assertThat(receive(QUEUE, Duration.ZERO)).isEmpty();
            of(cmq.deleteMessage(QUEUE, extended));
        }
    }

    /** A delayed message must be delivered on time. */
    private static final class DelayGuarantee implements ClientGuarantee {
        private static final String QUEUE = "delayed";

        private final long sent;

        DelayGuarantee() throws Exception {
            of(cmq.createQueue(QUEUE, Map.of()));
            of(cmq.sendMessage(QUEUE, "later", Duration.ofSeconds(15)));
            sent = System.nanoTime();
        }

        @Override
        public void assertHolds() throws Exception {
            assertThat(receive(QUEUE, Duration.ZERO)).isEmpty();
            assertThat(of(cmq.queueAttributes(QUEUE)).delayedMessages()).isEqualTo(1);
        }

        @Override
        public void assertKept(Duration outage) throws Exception {
            var message = receive(QUEUE, Duration.ofSeconds(30)).orElseThrow();
            var after = Duration.ofNanos(System.nanoTime() - sent);
            assertThat(message.body()).isEqualTo("later");
            assertTime(after, Duration.ofSeconds(15), outage);
            of(cmq.deleteMessage(QUEUE, message.receiptHandle()));
            assertEmpty(QUEUE);
        }
    }

    /** The attributes of a queue must keep their values. */
    private static final class AttributesGuarantee implements ClientGuarantee {
        private static final String QUEUE = "described";

        private final CmqReply before;

        AttributesGuarantee() throws Exception {
            of(cmq.createQueue(
                    QUEUE, Map.of("visibilityTimeout", "77", "maxMsgSize", "2048", "pollingWaitSeconds", "3")));
            of(cmq.setQueueAttributes(QUEUE, Map.of("msgRetentionSeconds", "4000")));
            before = of(cmq.call("GetQueueAttributes", Map.of("queueName", QUEUE)));
        }

        @Override
        public void assertHolds() throws Exception {
            var after = of(cmq.call("GetQueueAttributes", Map.of("queueName", QUEUE)));
            for (var name : List.of(
                    "visibilityTimeout", "maxMsgSize", "pollingWaitSeconds", "msgRetentionSeconds", "createTime")) {
                assertThat(after.members().get(name))
                        .as(name)
                        .isEqualTo(before.members().get(name));
            }
        }
    }

    /**
     * A long poll on a follower must keep waiting when the leader fails, and receive a message sent under the new
     * leader.
     */
    private static final class LongPollGuarantee implements ClientGuarantee {
        private static final String QUEUE = "polled";

        private final Future<Optional<ReceivedMessage>> polling;

        LongPollGuarantee() throws Exception {
            of(cmq.createQueue(QUEUE, Map.of()));
            polling = cmq.receiveMessage(QUEUE, Duration.ofSeconds(30));
            assertThat(polling.isDone()).isFalse();
        }

        @Override
        public void assertHolds() throws Exception {
            String first;
            try (var other = cluster.cmq(cluster.awaitLeader(TestCluster.PATIENCE))) {
                first = of(other.sendMessage(QUEUE, "at last", Duration.ZERO));
            }
            try {
                assertThat(of(polling).orElseThrow().msgId()).isEqualTo(first);
            } catch (ExecutionException cutOff) {
                // The poll had already been forwarded, so its outcome is unknown. It fails immediately, and no message
                // was leased to it.
                assertThat(cutOff).hasMessageContaining("code 6000");
                assertThat(receive(QUEUE, Duration.ofSeconds(5)).orElseThrow().msgId())
                        .isEqualTo(first);
            }
        }
    }

    @Test
    void sendWithDeduplicationIdRetriedAfterFailoverIsStoredOnce() throws Exception {
        var byCmq = "sent-by-cmq";
        var byCore = "sent-by-core";
        var bySdk = "sent-by-sdk";
        of(cmq.createQueue(byCmq, Map.of()));
        of(cmq.createQueue(byCore, Map.of()));
        of(cmq.createQueue(bySdk, Map.of("visibilityTimeout", "3")));
        var sdk = new SdkQueue(cluster.access(), bySdk);
        var receiver = new SdkReceiver(new SdkQueue(cluster.access(), bySdk));
        try (receiver;
                var factory = new ActiveMQConnectionFactory(cluster.access().coreUri());
                var connection = factory.createConnection(
                        cluster.access().credential().secretId(),
                        cluster.access().credential().secretKey());
                var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
                var producer = session.createProducer(session.createQueue(byCore))) {
            sendAcrossFailover(
                    n -> of(cmq.call(
                            "SendMessage",
                            Map.of("queueName", byCmq, "msgBody", "message " + n, "deduplicationId", "id-" + n))),
                    n -> {
                        var message = session.createTextMessage("message " + n);
                        message.setStringProperty("_AMQ_DUPL_ID", "id-" + n);
                        producer.send(message);
                    },
                    n -> sdk.send("message " + n));
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertEmpty(bySdk));
            assertThat(receiver.received()).as("without ids").containsAll(MESSAGES);
        }

        assertThat(received(byCmq)).containsExactlyInAnyOrderElementsOf(MESSAGES);
        assertThat(received(byCore)).containsExactlyInAnyOrderElementsOf(MESSAGES);
    }

    /**
     * Has each sender send numbered messages in sequence, retrying each until it is acknowledged, and kills the leader
     * partway through.
     */
    private static void sendAcrossFailover(NumberedSender... sendings) throws Exception {
        var senders = Executors.newFixedThreadPool(sendings.length);
        try {
            var sent = new ArrayList<AtomicInteger>();
            var done = new ArrayList<Future<?>>();
            for (var sending : sendings) {
                var count = new AtomicInteger();
                sent.add(count);
                done.add(senders.submit(() -> {
                    for (int n = 0; n < SENDS; n++) {
                        sendUntilAcknowledged(sending, n);
                        count.incrementAndGet();
                    }
                    // The new leader must recognize a message that the old leader stored.
                    sendUntilAcknowledged(sending, 0);
                    return null;
                }));
            }
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> sent.stream().allMatch(count -> count.get() > SENDS / 3));
            killLeader();
            for (var one : done) {
                one.get(2, TimeUnit.MINUTES);
            }
        } finally {
            senders.shutdownNow();
        }
    }

    private static void sendUntilAcknowledged(NumberedSender sending, int n) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(50))
                .pollDelay(Duration.ZERO)
                .until(() -> {
                    try {
                        sending.send(n);
                        return true;
                    } catch (Exception unknownOutcome) {
                        return false;
                    }
                });
    }

    private static List<String> received(String queue) throws Exception {
        var bodies = new ArrayList<String>();
        for (var batch = of(cmq.batchReceiveMessage(queue, 16, Duration.ofSeconds(2)));
                !batch.isEmpty();
                batch = of(cmq.batchReceiveMessage(queue, 16, Duration.ofSeconds(2)))) {
            batch.forEach(message -> bodies.add(message.body()));
            of(cmq.batchDeleteMessage(
                    queue, batch.stream().map(ReceivedMessage::receiptHandle).toList()));
        }
        return bodies;
    }

    /**
     * Asserts that a deadline was met. Time keeps running while there is no leader, and a message that becomes due
     * during an outage is available soon after it.
     */
    private static void assertTime(Duration after, Duration promised, Duration outage) {
        var due = promised.compareTo(outage) > 0 ? promised : outage;
        assertThat(after).isBetween(promised.minus(ROUNDING), due.plus(LATE_MAX));
    }

    private static void assertEmpty(String queue) throws Exception {
        var counts = of(cmq.queueAttributes(queue));
        assertThat(counts.activeMessages() + counts.inactiveMessages() + counts.delayedMessages())
                .isZero();
    }

    /** Kills the leader and returns how long the cluster had no leader. */
    private static Duration killLeader() throws InterruptedException {
        var leader = cluster.awaitLeader(TestCluster.PATIENCE);
        var killed = System.nanoTime();
        leader.kill();
        cluster.awaitLeader(TestCluster.PATIENCE);
        return Duration.ofNanos(System.nanoTime() - killed);
    }

    private static Optional<ReceivedMessage> receive(String queue, Duration wait) throws Exception {
        return of(cmq.receiveMessage(queue, wait));
    }

    private static <T> T of(Future<T> call) throws Exception {
        return call.get(CALL_SECONDS_MAX + 10, TimeUnit.SECONDS);
    }

    /** Sends the message with a given number and returns once it is acknowledged. */
    private interface NumberedSender {
        void send(int n) throws Exception;
    }
}
