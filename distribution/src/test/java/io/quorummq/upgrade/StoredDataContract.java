/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.QueueEntry;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.core.credential.Credential;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.StreamMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The compatibility tests for the data that every release has stored. Each test reads what the corresponding method in
 * {@code Fill.java} wrote.
 */
@Tag("slow")
@TestMethodOrder(OrderAnnotation.class)
abstract class StoredDataContract {
    static final Duration WAIT = Duration.ofSeconds(20);

    final StoredCluster cluster;
    private final List<String> furtherQueues;

    /**
     * Creates the tests for one cluster.
     *
     * @param furtherQueues the expected queues that {@code Fill.java} did not create
     */
    StoredDataContract(StoredCluster cluster, List<String> furtherQueues) {
        this.cluster = cluster;
        this.furtherQueues = furtherQueues;
    }

    /** Returns the stored clusters of a release, and restores the archive "backup". JUnit closes each one before it opens the next. */
    static Stream<StoredCluster> clustersOf(ReleaseFixtures release, Path directory, String... archives) {
        return Stream.of(archives).map(archive -> {
            try {
                var own = Files.createDirectory(directory.resolve(archive));
                if (!archive.equals("backup")) {
                    return StoredCluster.withStoredClock(release, archive, own);
                }
                release.unpack("one-node", own);
                release.unpack(archive, own);
                return StoredCluster.restored(
                        release, own.resolve(archive), own, own.resolve("restored"), release.configurationFiles());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    @Test
    @Order(1)
    void exactlyTheStoredQueuesExist() {
        assertThat(cluster.cmq().listQueue("", 0, 50).join().queues())
                .extracting(QueueEntry::queueName)
                .containsAll(furtherQueues)
                .filteredOn(queue -> !furtherQueues.contains(queue))
                .containsExactly(
                        "attributes",
                        "bodies-amqp",
                        "bodies-core",
                        "cmq",
                        "copies",
                        "dead",
                        "delayed",
                        "DLQ",
                        "expiring",
                        "ExpiryQueue",
                        "given-up",
                        "large",
                        "leased",
                        "once",
                        "paged",
                        "prepared",
                        "rolled-back");
    }

    @Test
    void queuesKeepTheirAttributes() {
        var attributes = cluster.cmq().queueAttributes("attributes").join();

        assertThat(Map.of(
                        "maxMsgHeapNum", 2_000_000L,
                        "pollingWaitSeconds", 3L,
                        "visibilityTimeout", 40L,
                        "maxMsgSize", 2048L,
                        "msgRetentionSeconds", 1_000_000L,
                        "rewindSeconds", 600L,
                        "createTime", cluster.number("create-time")))
                .allSatisfy((name, value) -> assertThat(attributes.number(name)).isEqualTo(value));
        assertThat(attributes.members().get("deadLetterPolicy")).asString().contains("43200");
    }

    @Test
    void cmqMessagesKeepTheirOrder() {
        assertThat(bodies("cmq", 3)).containsExactly("first", "second", "\u4e09 \ud83d\ude00");
    }

    @Test
    void jmsMessagesKeepBodiesAndProperties() throws JMSException {
        for (var name : List.of("core", "amqp")) {
            var messages = received(name.equals("core") ? cluster.core() : cluster.amqp(), "bodies-" + name, 6);

            assertThat(messages).allSatisfy(StoredDataContract::hasAllProperties);
            assertThat(messages.get(0).getBody(String.class)).isEqualTo("text");
            assertThat(messages.get(1).getBody(byte[].class)).containsExactly(0, 1, -1);
            var map = (MapMessage) messages.get(2);
            assertThat(map.getInt("one")).isEqualTo(1);
            assertThat(map.getString("two")).isEqualTo("zwei");
            var stream = (StreamMessage) messages.get(3);
            assertThat(stream.readLong()).isEqualTo(1);
            assertThat(stream.readString()).isEqualTo("zwei");
            assertThat(((ObjectMessage) messages.get(4)).getObject()).isEqualTo(List.of("one", 2));
            assertThat(messages.get(5).getJMSTimestamp()).isEqualTo(cluster.number("sent-at." + name));
        }
    }

    private static void hasAllProperties(Message message) throws JMSException {
        assertThat(message.getBooleanProperty("aBoolean")).isTrue();
        assertThat(message.getObjectProperty("aByte")).isEqualTo((byte) 1);
        assertThat(message.getObjectProperty("aShort")).isEqualTo((short) 2);
        assertThat(message.getObjectProperty("anInt")).isEqualTo(3);
        assertThat(message.getObjectProperty("aLong")).isEqualTo(4L);
        assertThat(message.getObjectProperty("aFloat")).isEqualTo(5.5f);
        assertThat(message.getObjectProperty("aDouble")).isEqualTo(6.5);
        assertThat(message.getStringProperty("aString")).isEqualTo("seven");
        assertThat(message.getStringProperty("JMSXGroupID")).isEqualTo("group");
        assertThat(message.getJMSCorrelationID()).isEqualTo("correlation");
        assertThat(message.getJMSType()).isEqualTo("type");
        assertThat(((Queue) message.getJMSReplyTo()).getQueueName()).isEqualTo("replies");
        assertThat(message.getJMSPriority()).isEqualTo(7);
    }

    @Test
    void durableSubscriptionsResume() throws JMSException {
        for (var name : List.of("core", "amqp")) {
            try (var session = (name.equals("core") ? cluster.core() : cluster.amqp()).createSession()) {
                var topic = session.createTopic("news-" + name);
                session.createProducer(topic).send(session.createTextMessage("news 3"));

                assertThat(texts(received(session.createDurableSubscriber(topic, "alone"), 3)))
                        .containsExactly("news 1", "news 2", "news 3");
                assertThat(texts(received(session.createSharedDurableConsumer(topic, "shared"), 3)))
                        .containsExactly("news 1", "news 2", "news 3");
                assertThat(texts(received(session.createDurableSubscriber(topic, "some", "anInt > 1", false), 1)))
                        .containsExactly("news 2");
            }
        }
    }

    @Test
    void unconsumedPagedMessagesAreDeliveredOnceInOrder() throws JMSException {
        assertThat(texts(received(cluster.core(), "paged", 150)))
                .containsExactlyElementsOf(IntStream.range(50, 200)
                        .mapToObj(i -> i + " " + "x".repeat(1000))
                        .toList());
    }

    @Test
    void largeMessagesAreIntact() throws JMSException {
        var expected = new byte[300_000];
        IntStream.range(0, expected.length).forEach(i -> expected[i] = (byte) i);

        try (var session = cluster.core().createSession()) {
            var consumer = session.createConsumer(session.createQueue("large"));
            for (int i = 0; i < 2; i++) {
                assertThat(consumer.receive(WAIT.toMillis()).getBody(byte[].class))
                        .isEqualTo(expected);
            }
            assertThat(consumer.receiveNoWait()).isNull();
        }
    }

    @Test
    void deadLetteredAndExpiredMessagesAreInTheirQueues() throws JMSException {
        assertThat(bodies("dead", 1)).containsExactly("over CMQ");
        assertThat(texts(received(cluster.amqp(), "DLQ", 1))).containsExactly("over JMS");
        assertThat(received(cluster.core(), "expiring", 0)).isEmpty();
        assertThat(texts(received(cluster.core(), "ExpiryQueue", 1))).containsExactly("expired");
    }

    @Test
    void storedDeduplicationIdsStillSuppressDuplicates() throws JMSException {
        var again = Map.of("queueName", "once", "msgBody", "again", "deduplicationId", "first");
        assertThat(cluster.cmq().call("SendMessage", again).join().text("msgId"))
                .isEqualTo(cluster.fact("once.msgId"));
        try (var session = cluster.core().createSession()) {
            var message = session.createTextMessage("again");
            message.setStringProperty("_AMQ_DUPL_ID", "second");
            session.createProducer(session.createQueue("once")).send(message);
        }

        assertThat(bodies("once", 2)).containsExactly("cmq", "jms");
    }

    @Test
    void preparedTransactionsCanBeCompleted() throws Exception {
        try (var connection = cluster.xa()) {
            var resource = connection.createXASession().getXAResource();
            var prepared = resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN);
            assertThat(prepared).hasSize(3);
            for (var transaction : prepared) {
                if (new String(transaction.getGlobalTransactionId(), UTF_8).equals("to-roll-back")) {
                    resource.rollback(transaction);
                } else {
                    resource.commit(transaction, false);
                }
            }
        }

        assertThat(texts(received(cluster.core(), "prepared", 1))).containsExactly("to-commit");
    }

    @Test
    void addedCredentialWorksAndRemovedOneDoesNot() {
        try (var added = cluster.cmq(new Credential("AKIDadded", "keyOfTheAdded"));
                var removed = cluster.cmq(new Credential("AKIDremoved", "keyOfTheRemoved"))) {
            assertThat(added.queueAttributes("dead").join().activeMessages()).isNotNegative();
            assertThatThrownBy(() -> removed.queueAttributes("dead").join()).hasMessageContaining("4100");
        }
    }

    /** All nodes run the current version, so the cluster may store data that old nodes could not read. */
    @Test
    void oldCredentialCanGetSecondKeyAndKeepsFirst() throws Exception {
        var session = cluster.session();
        // The command is rejected until the leader has polled the feature levels of all nodes.
        await().atMost(WAIT)
                .until(() -> session.perform(
                                "quorummq credential set AKIDstored --secret-key=anotherKeyOfTheStored --overlap")
                        .equals("0"));

        for (var key : List.of("anotherKeyOfTheStored", "secretKeyOfTheStored")) {
            try (var cmq = cluster.cmq(new Credential("AKIDstored", key))) {
                // The node that serves this request may learn of the new key slightly later than the node that received
                // the change.
                await().atMost(WAIT)
                        .ignoreExceptions()
                        .until(() -> cmq.queueAttributes("dead").join().activeMessages() >= 0);
            }
        }
    }

    @Test
    void configuredDivertStillWorks() throws JMSException {
        try (var session = cluster.core().createSession()) {
            session.createProducer(session.createTopic("originals")).send(session.createTextMessage("new"));
        }

        assertThat(texts(received(cluster.core(), "copies", 2))).containsExactly("old", "new");
    }

    @Test
    void membershipIsPreserved() {
        assertThat(cluster.status().shards().get(0).replicas())
                .allMatch(ReplicaStatus::isUpToDate)
                .extracting(ReplicaStatus::id)
                .containsExactlyInAnyOrderElementsOf(cluster.nodes());
    }

    @Test
    void replicasAgree() throws Exception {
        assertThat(cluster.session().perform("quorummq cluster verify")).isEqualTo("0");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void leasesExpireOnTimeAndKeepDequeueCounts() throws JMSException {
        assertThat(bodies("leased", 1)).containsExactly("never");
        cluster.cmq().deleteMessage("leased", cluster.fact("leased.handle")).join();

        cluster.restartAfter(Duration.ofHours(13));

        assertThat(cluster.cmq().receiveMessage("leased", WAIT).join()).hasValueSatisfying(message -> {
            assertThat(message.body()).isEqualTo("twice");
            assertThat(message.dequeueCount()).isEqualTo(3);
            assertThat(message.firstDequeued().getEpochSecond()).isEqualTo(cluster.number("leased.first-received-at"));
        });
        assertThat(bodies("leased", 0)).isEmpty();
    }

    /** Runs after the previous test, which has advanced the clock by half a day. */
    @Test
    @Order(Integer.MAX_VALUE)
    void delayedMessagesAreDeliveredWhenDue() throws JMSException {
        assertThat(bodies("delayed", 9)).containsExactlyElementsOf(threeTimes("PT1M50S", "PT30M", "PT5H"));
        assertThat(cluster.cmq().queueAttributes("delayed").join().delayedMessages())
                .isEqualTo(6);
        if (cluster.nodes().size() > 1) {
            // The files are the same as for a single node, so two more restarts of all nodes are not worthwhile.
            return;
        }

        cluster.restartAfter(Duration.ofDays(40));
        assertThat(bodies("delayed", 3)).containsExactlyElementsOf(threeTimes("PT960H"));
        assertThat(cluster.cmq().queueAttributes("delayed").join().delayedMessages())
                .isEqualTo(3);

        cluster.restartAfter(Duration.ofDays(260));
        assertThat(bodies("delayed", 3)).containsExactlyElementsOf(threeTimes("PT7200H"));
    }

    private static List<String> threeTimes(String... texts) {
        return Stream.of(texts).flatMap(text -> Stream.of(text, text, text)).toList();
    }

    /** Receives the given number of messages over CMQ and asserts that no more are available. */
    List<String> bodies(String queue, int count) {
        var cmq = cluster.cmq();
        var bodies = new ArrayList<String>();
        while (bodies.size() < count) {
            var message = cmq.receiveMessage(queue, WAIT).join().orElseThrow();
            cmq.deleteMessage(queue, message.receiptHandle()).join();
            bodies.add(message.body());
        }
        assertThat(cmq.receiveMessage(queue, Duration.ZERO).join()).isEmpty();
        return bodies;
    }

    static List<Message> received(Connection connection, String queue, int count) throws JMSException {
        try (var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue(queue))) {
            return received(consumer, count);
        }
    }

    static List<Message> received(MessageConsumer consumer, int count) throws JMSException {
        var messages = new ArrayList<Message>();
        while (messages.size() < count) {
            messages.add(Objects.requireNonNull(consumer.receive(WAIT.toMillis())));
        }
        assertThat(consumer.receiveNoWait()).isNull();
        return messages;
    }

    static List<String> texts(List<Message> messages) throws JMSException {
        var texts = new ArrayList<String>();
        for (var message : messages) {
            texts.add(message.getBody(String.class));
        }
        return texts;
    }
}
