/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.GroupedQueue.ordered;
import static io.quorummq.core.artemis.engine.GroupedQueue.soon;
import static io.quorummq.core.artemis.engine.TestEngine.now;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.GroupedQueue;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the attribute {@code orderedGroups}. A paged queue reads at most 20 messages ahead in these tests. */
@Tag("slow")
final class OrderedGroupsTest {
    private static final Duration VISIBILITY = QueueAttributes.DEFAULT.visibilityTimeout();
    private static final SettableClock CLOCK = SettableClock.stopped();

    private static TestEngine engine;
    private static int queues;

    @BeforeAll
    static void start(@TempDir Path home) {
        engine = TestEngine.with(
                home, "<max-read-page-messages>20</max-read-page-messages>", EngineSettings.DEFAULT, CLOCK);
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupWaitsForItsLeasedMessageWhileOthersContinue(boolean isPaged) throws Exception {
        var queue = create(isPaged);
        queue.send("a1", "a2", "b1", "1", "a3", "2", "b2");

        queue.expect("a1", "b1", "1", "2");
        queue.delete("b1", "1", "2");
        queue.expect("b2");
        queue.delete("b2");
        pass(queue, VISIBILITY);

        queue.expectOneByOne("a1", "a2", "a3");
        assertThat(queue.gate().groups().groupCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void extendedOrReleasedMessageKeepsItsPlaceUntilItIsDeadLettered(boolean isPaged) throws Exception {
        var queue = create(isPaged);
        var leases = engine.broker().leases(queue.record());
        var delay = Duration.ofHours(1);
        queue.send("a1", "a2");
        queue.expect("a1");

        now(leases.extend(List.of(queue.delivery("a1").handle()), delay));
        pass(queue, VISIBILITY);
        queue.expect();
        queue.release("a1", Duration.ZERO);
        queue.expect("a1");
        queue.release("a1", delay);
        queue.expect();
        pass(queue, delay);
        queue.expect("a1");
        assertThat(now(leases.deadLetter(queue.delivery("a1").handle(), "invalid")))
                .isTrue();

        queue.expect("a2");
    }

    @Test
    void longGroupIdsThatDifferOnlyAtTheEndAreDifferentGroups() throws Exception {
        var queue = create(false);
        var prefix = "x".repeat(200);

        queue.send(prefix + "a1", prefix + "a2", prefix + "b1");

        queue.expect(prefix + "a1", prefix + "b1");
    }

    @ParameterizedTest
    @CsvSource({"false,core", "true,core", "false,amqp", "true,amqp"})
    void jmsConsumersAndLeasesExcludeEachOther(boolean isPaged, String protocol) throws Exception {
        var queue = create(isPaged);
        queue.send("a1", "a2", "a3");
        queue.expect("a1");
        try (var connection = protocol.equals("core") ? engine.core() : engine.amqp()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(queue.name()));
            queue.send("1");
            assertThat(next(consumer)).isEqualTo("1");

            queue.delete("a1");
            assertThat(next(consumer)).isEqualTo("a2");
            queue.expect();
            session.rollback();
            assertThat(new String[] {next(consumer), next(consumer)}).containsExactlyInAnyOrder("a2", "1");
            queue.expect();
            session.commit();
            assertThat(next(consumer)).isEqualTo("a3");
        }

        queue.expect("a3");
    }

    @Test
    void stoppedJmsConsumerThatHadTheGroupDoesNotKeepIt() throws Exception {
        var queue = create(false);
        queue.send("a1", "a2", "b1");
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(queue.name()), "JMSXGroupID = 'a'");
            assertThat(next(consumer)).isEqualTo("a1");
            connection.stop();
            session.commit();

            queue.expect("a2", "b1");
        }
    }

    @Test
    void messageForAWaitingJmsConsumerIsNotDeliveredPastALease() throws Exception {
        var queue = create(false);
        queue.send("a1");
        queue.expect("a1");
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            var consumer = session.createConsumer(session.createQueue(queue.name()));
            var producer = session.createProducer(session.createQueue(queue.name()));

            GroupedQueue.send(session, producer, "a2");
            GroupedQueue.send(session, producer, "1");

            assertThat(next(consumer)).isEqualTo("1");
            queue.delete("a1");
            assertThat(next(consumer)).isEqualTo("a2");
        }
    }

    @Test
    void priorityDoesNotReorderAGroupAndADelayedMessageDoesNotBlockIt() throws Exception {
        var queue = create(false);
        queue.send(producer -> producer.setDeliveryDelay(Duration.ofDays(1).toMillis()), "a0");
        queue.send("a1", "b1");
        queue.send(producer -> producer.setPriority(9), "a2", "c1");

        queue.expect("c1", "a1", "b1");
        queue.delete("a1", "b1", "c1");

        queue.expectOneByOne("a2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadLetteringUnblocksTheGroup(boolean isPaged) throws Exception {
        var policy = DeadLetterPolicy.byReceiveCount(new QueueName("DLQ"), 1);
        var queue = create(isPaged, ordered(QueueAttributes.DEFAULT.withDeadLetterPolicy(policy), true));
        queue.send("a1", "a2");
        queue.expect("a1");

        pass(queue, VISIBILITY);

        queue.expect("a2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void expiredMessagesLeaveTheirGroups(boolean isPaged) throws Exception {
        var queue = create(isPaged);
        queue.send("a1");
        queue.expect("a1");
        queue.send(producer -> producer.setTimeToLive(1), "a2", "b1");
        queue.send("a3", "b2");

        soon().until(() -> {
            queue.gate().expireReferences();
            return queue.gate().getMessagesExpired() == 2;
        });

        queue.expect("b2");
        queue.delete("a1");
        queue.expect("a3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void heldBackMessagesAreCountedBrowsedDeletedAndPurged(boolean isPaged) throws Exception {
        var queue = create(isPaged);
        queue.send("a1", "a2", "a3", "b1", "b2");
        queue.expect("a1", "b1");

        queue.expectHeldBack(3);
        assertThat(queue.counts().active()).isEqualTo(3);
        try (var connection = engine.core()) {
            assertThat(browse(connection, queue)).containsSubsequence("a2", "a3", "b2");
            assertThat(queue.gate().deleteMatchingReferences(FilterImpl.createFilter("AMQGroupID = 'b'")))
                    .isEqualTo(2);
            queue.send("b3", "b4");
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            assertThat(next(session.createConsumer(session.createQueue(queue.name()))))
                    .isEqualTo("b3");
            connection.stop();

            now(engine.broker().clear(queue.record()));

            assertThat(queue.counts().active()).isZero();
            queue.send("a4", "b5");
            queue.expect("a4", "b5");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesInFlightBlockTheirGroupsWhenOrderingIsSwitchedOn(boolean isPaged) throws Exception {
        var queue = create(isPaged, QueueAttributes.DEFAULT);
        queue.send("b1");

        try (var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            assertThat(next(session.createConsumer(session.createQueue(queue.name()))))
                    .isEqualTo("b1");
            connection.stop();
            queue.send("a1", "a2", "b2", "c1", "c2", "c3");

            queue.setOrdered(true);

            queue.expect("a1", "c1");
            queue.delete("a1");
            queue.expect("a2");
            session.commit();
            queue.expect("b2");
        }

        queue.setOrdered(false);
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            var consumer = session.createConsumer(session.createQueue(queue.name()));
            assertThat(new String[] {next(consumer), next(consumer)}).containsExactly("c2", "c3");
        }
    }

    @Test
    void httpReceivesLeaseOneMessageOfAGroupWithoutTheAttributeEvenAfterARestart() throws Exception {
        var both = new GroupedQueue[] {create(false, QueueAttributes.UNSET), create(true, QueueAttributes.UNSET)};
        for (var queue : both) {
            queue.send("1", "a1", "a2", "b1", "a3");
            queue.expect("1", "a1", "b1");
        }

        engine.restart();

        for (var queue : both) {
            queue.send("2");
            queue.expect("2");
            queue.delete("a1");
            queue.expectOneByOne("a2", "a3");
        }
    }

    @Test
    void jmsConsumerGetsAWholeGroupAgainAfterTheLastHttpReceive() throws Exception {
        var queue = create(false, QueueAttributes.UNSET);
        queue.send("a1");
        queue.expect("a1");
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            var owner = session.createConsumer(session.createQueue(queue.name()));
            queue.send("b1", "b2", "b3");
            assertThat(next(owner)).isEqualTo("b1");
            var other = session.createConsumer(session.createQueue(queue.name()));

            GroupedQueue.soon().until(() -> !queue.gate().groups().isOn());

            assertThat(List.of(next(owner), next(owner))).containsExactly("b2", "b3");
            assertThat(other.receiveNoWait()).isNull();
        }
        queue.send("a2");
        queue.expect("b1");
    }

    @Test
    void purgedMessageThatAConsumerHoldsDoesNotBlockItsGroupWhenOrderingIsSwitchedOn() throws Exception {
        var queue = create(false, QueueAttributes.DEFAULT);
        queue.send("a1");
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            assertThat(next(session.createConsumer(session.createQueue(queue.name()))))
                    .isEqualTo("a1");
            connection.stop();
            now(engine.broker().clear(queue.record()));

            queue.setOrdered(true);

            queue.send("a2");
            queue.expect("a2");
        }
    }

    @Test
    void leasesRedeliveryDelaysAndPreparedTransactionsBlockTheirGroupsAfterARestart() throws Exception {
        var delay = Duration.ofHours(2);
        var both = new GroupedQueue[] {create(false), create(true)};
        CLOCK.advance(delay); // A message with a short delay is now due when it arrives.
        for (var queue : both) {
            engine.server()
                    .getAddressSettingsRepository()
                    .addMatch(queue.name(), new AddressSettings().setRedeliveryDelay(delay.toMillis()));
            queue.send(producer -> producer.setDeliveryDelay(1), "d1");
            queue.send("a1");
            queue.expect("d1", "a1");
            queue.send("b1", "c1", "a2", "b2", "c2", "d2", "1");
            rollBack(queue, "b");
            prepare(queue, "c");
        }

        engine.restart();

        for (var queue : both) {
            queue.expect("1");
            queue.delete("1", "a1");
            queue.expectOneByOne("a2");
            try (var connection = engine.xa()) {
                connection.createXASession().getXAResource().rollback(xid(queue));
            }
            queue.expectOneByOne("c1", "c2");
            queue.expect();
        }
        for (var queue : both) {
            pass(queue, VISIBILITY);
            queue.expectOneByOne("d1", "d2");
        }
        for (var queue : both) {
            pass(queue, delay);
            queue.expectOneByOne("b1", "b2");
        }
    }

    @Test
    void blockedGroupThatFillsTheReadAheadIsReportedAndDelaysLaterGroups() throws Exception {
        var queue = create(true);
        var backlog = IntStream.range(0, 30).mapToObj(n -> "a" + n).toArray(String[]::new);
        queue.send(backlog);
        queue.send("b1");

        queue.expect("a0");

        queue.expectHeldBack(20);
        assertThat(queue.counts().isReadAheadBlocked()).isTrue();
        var monitor = queue.blockedGroupWarnings();
        assertThat(monitor.get()).isEmpty();
        assertThat(monitor.get().orElseThrow()).contains(queue.name(), "20 of them in group 'a'");
        assertThat(monitor.get()).isEmpty();
        queue.delete("a0");
        assertThat(engine.take(queue.name(), 30)).hasSize(30).contains("b1");
        assertThat(queue.counts().isReadAheadBlocked()).isFalse();
    }

    @Test
    void rewindReplaysAGroupInOrderAfterItsLeasedMessage() throws Exception {
        var queue = create(true, ordered(TestQueueAttributes.rewind(Duration.ofHours(1)), true));
        var start = CLOCK.instant();
        queue.send("a1", "a2", "a3", "a4");
        queue.expectOneByOne("a1", "a2");
        queue.expect("a3");

        now(engine.broker().rewind(queue.record(), start));

        queue.expect();
        queue.delete("a3");
        queue.expectOneByOne("a1", "a2", "a4");
    }

    private static GroupedQueue create(boolean isPaged) {
        return create(isPaged, ordered(QueueAttributes.DEFAULT, true));
    }

    private static GroupedQueue create(boolean isPaged, QueueAttributes attributes) {
        queues++;
        return new GroupedQueue(engine, "groups-" + queues, isPaged, attributes);
    }

    private static void pass(GroupedQueue queue, Duration time) {
        CLOCK.advance(time);
        queue.gate().getExecutor().execute(() -> queue.gate().due().releaseUntil(CLOCK.millis()));
    }

    private static String next(MessageConsumer consumer) throws JMSException {
        var message = consumer.receive(VISIBILITY.toMillis());
        assertThat(message).isNotNull();
        return message.getBody(String.class);
    }

    private static List<String> browse(Connection connection, GroupedQueue queue) throws JMSException {
        var bodies = new ArrayList<String>();
        try (var session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
            var browser = session.createBrowser(session.createQueue(queue.name()));
            for (var message : Collections.list((Enumeration<?>) browser.getEnumeration())) {
                bodies.add(((Message) message).getBody(String.class));
            }
        }
        return bodies;
    }

    private static void rollBack(GroupedQueue queue, String group) throws JMSException {
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            next(session.createConsumer(session.createQueue(queue.name()), "JMSXGroupID = '" + group + "'"));
            session.rollback();
        }
    }

    private static void prepare(GroupedQueue queue, String group) throws Exception {
        try (var connection = engine.xa()) {
            var session = connection.createXASession();
            session.getXAResource().start(xid(queue), XAResource.TMNOFLAGS);
            next(session.createConsumer(session.createQueue(queue.name()), "JMSXGroupID = '" + group + "'"));
            session.getXAResource().end(xid(queue), XAResource.TMSUCCESS);
            session.getXAResource().prepare(xid(queue));
        }
    }

    private static XidImpl xid(GroupedQueue queue) {
        return new XidImpl(new byte[] {1}, 1, queue.name().getBytes(UTF_8));
    }
}
