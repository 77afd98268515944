/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.remote.RemoteQueues;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.management.ResourceNames;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.qpid.jms.message.JmsMessageSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the ways to lose or misplace a confirmed message that are not a cell of {@link RoutingTableTest}. */
@Tag("slow")
final class RoutingRulesTest {
    private static final String LARGE = "x".repeat(150_000);
    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final String DUPLICATE_ID = "_AMQ_DUPL_ID";

    private static TestEngine engine;
    private static RoutingClients broker;

    private final String source = "source" + NUMBERS.incrementAndGet();
    private final String target = source + "-target";
    private final String dead = source + "-dead";
    private final String other = source + "-other";

    @BeforeAll
    static void start(@TempDir Path home) throws JMSException {
        engine = TestEngine.withBrokerXml(home, RoutingClients::brokerXml);
        broker = new RoutingClients(engine);
    }

    @AfterAll
    static void stop() throws JMSException {
        broker.close();
        engine.close();
    }

    @BeforeEach
    void createDeadLetterQueue() throws Exception {
        broker.create(dead);
        List.of(source, target, dead).forEach(address -> broker.deadLettersOf(address, dead));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionBeginsOnArrivalThroughADivertOrAPrefix(boolean isDiverted) throws Exception {
        engine.create(target, QueueAttributes.DEFAULT);
        divertSource(true);
        var start = System.currentTimeMillis();

        broker.send(isDiverted ? source : RoutingClients.PREFIX + target, message -> message.setTimestamp(1000));

        assertArrivedSince(start);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionBeginsAgainWhenArtemisMovesOrRetries(boolean isRetry) throws Exception {
        engine.create(target, QueueAttributes.DEFAULT);
        broker.send(target);
        broker.rollBack(target);
        broker.awaitCount(dead, 1);
        var deadLettered = System.currentTimeMillis();
        long start = RoutingClients.soon().until(System::currentTimeMillis, time -> time > deadLettered);

        var control = broker.control(dead);
        assertThat(isRetry ? control.retryMessages() : control.moveMessages("", target))
                .isOne();

        assertArrivedSince(start);
    }

    private void assertArrivedSince(long start) {
        assertThat(MessageMapper.enqueuedMillis(broker.awaitFirst(target).getMessage()))
                .isGreaterThanOrEqualTo(start);
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void prefixDoesNotBypassTheRulesOfAQueue(String protocol) {
        engine.create(target, TestQueueAttributes.maxMessageBytes(1024));

        for (var name : List.of(target, target + "::" + target)) {
            assertThatThrownBy(
                            () -> RoutingClients.send(over(protocol), RoutingClients.PREFIX + name, "x".repeat(2000)))
                    .hasMessageContaining("1024");
        }
    }

    @Test
    void deadLetterQueueDoesNotDeadLetterIntoItself() throws Exception {
        broker.send(source);
        broker.rollBack(source);

        broker.rollBack(dead);
        redrive(dead);

        assertEachHasOne(source);
    }

    @Test
    void wildcardSubscriptionHasAnAutomaticDeadLetterQueue() throws Exception {
        broker.configure(
                source + ".#",
                settings ->
                        settings.setDeadLetterAddress(SimpleString.of(other)).setAutoCreateDeadLetterResources(true));
        broker.subscribe(source, source + ".#");
        broker.send(source + ".eu", message -> message.setRoutingType(RoutingType.MULTICAST));

        broker.rollBack(source);

        broker.awaitCount("DLQ." + source + ".#", 1);
    }

    @Test
    void subscriberGetsADivertedMessageThatAWildcardQueueMatchesToo() throws Exception {
        broker.subscribe(target, target + ".a");
        broker.create(other, queue -> queue.setAddress(target + ".#"));
        broker.divert(source, target + ".a", true);

        RoutingClients.send(broker.core, source, "news");

        assertEachHasOne(target, other);
    }

    @Test
    void queueAndSubscriptionOfOneAddressBothGetAnUntypedMessage() throws Exception {
        broker.create(target, queue -> queue.setAddress(source));
        broker.subscribe(other, source);

        broker.send(source);

        assertEachHasOne(target, other);
    }

    @Test
    void wildcardSubscriptionGetsAnUntypedMessageForAQueue() throws Exception {
        broker.create(source + ".eu");
        broker.subscribe(other, source + ".#");

        broker.send(source + ".eu");

        assertEachHasOne(source + ".eu", other);
    }

    @Test
    void automaticDeadLetterQueueIsFilledInsteadOfTheSharedOne() throws Exception {
        broker.configure(
                source,
                settings ->
                        settings.setDeadLetterAddress(SimpleString.of(dead)).setAutoCreateDeadLetterResources(true));

        for (var count = 1; count <= 3; count++) {
            broker.send(source);
            broker.rollBack(source);

            broker.awaitCount("DLQ." + source, count);
            assertThat(broker.count(dead)).isZero();
        }
    }

    @Test
    void retroactiveAddressRemembersAnUntypedMessage() throws Exception {
        broker.configure(source, settings -> settings.setRetroactiveMessageCount(5));
        broker.subscribe(other, source);
        broker.send(source);
        assertEachHasOne(
                other,
                ResourceNames.getRetroactiveResourceQueueName(
                                broker.server().getInternalNamingPrefix(),
                                ".",
                                SimpleString.of(source),
                                RoutingType.MULTICAST)
                        .toString());

        broker.subscribe(target, source);

        assertEachHasOne(target);
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void retriedDeadLetterReturnsOnlyToItsSubscription(String protocol) throws Exception {
        broker.subscribe(target, source);
        broker.subscribe(other, source);
        try (var session = over(protocol).createSession()) {
            session.createProducer(session.createTopic(source)).send(session.createTextMessage("news"));
        }
        broker.rollBack(target);
        broker.awaitCount(dead, 1);

        broker.update(target, queue -> queue.setEnabled(false));
        assertThatThrownBy(broker.control(dead)::retryMessages).hasMessageContaining("stay in queue");
        broker.update(target, queue -> queue.setEnabled(true));
        broker.control(dead).retryMessages();

        assertEachHasOne(target, other);
    }

    @Test
    void qualifiedTargetOfADivertCountsAsConfigured() throws Exception {
        broker.create(target);
        var divert = new DivertConfiguration()
                .setName(other)
                .setAddress(source)
                .setForwardingAddress(target + "::" + target);
        broker.server().getConfiguration().addDivertConfiguration(divert);

        assertThat(engine.broker().inventory("").configuredNames()).contains(target);
    }

    @Test
    void expiredAndDivertedMessageIsRedrivenToItsQueue() throws Exception {
        broker.create(source);
        broker.create(other);
        broker.divert(other, dead, true);
        broker.sendExpired(source, other);
        broker.scanForExpired(source);

        redrive(dead);

        assertEachHasOne(source);
    }

    @Test
    void failedCopyOfACopyIsRedrivenToItsOwnTarget() throws Exception {
        broker.create(other);
        broker.create(other + "-dead");
        broker.deadLettersOf(target, other + "-dead");
        broker.divert(dead, other, false);
        broker.divert(other, target, false);
        broker.send(source);
        broker.rollBack(source);
        broker.awaitFirst(other + "-dead");
        broker.create(target);

        redrive(other + "-dead");

        assertEachHasOne(dead, other, target);
        broker.awaitCount(source, 0);
    }

    @ParameterizedTest
    @CsvSource({"core, true", "core, false", "amqp, true", "amqp, false"})
    void undeliverableLargeCopyKeepsItsBody(String protocol, boolean isExclusive) throws Exception {
        var bodies = engine.largeBodies();
        divertSource(isExclusive);

        RoutingClients.send(over(protocol), source, LARGE);

        assertLargeIn(dead, protocol);
        if (!isExclusive) {
            assertLargeIn(source, protocol);
        }
        assertNoBodiesBut(bodies);
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void largeMessageThatStaysKeepsItsBody(String protocol) throws Exception {
        var bodies = engine.largeBodies();
        broker.fill(dead, AddressFullMessagePolicy.DROP);
        RoutingClients.send(over(protocol), source, LARGE);

        broker.settle(source, JmsMessageSupport.REJECTED);
        assertMovesFail();

        assertLargeIn(source, protocol);
        assertNoBodiesBut(bodies);
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void largeMessageReachesTheAddressThatIsNotFull(String protocol) throws Exception {
        var bodies = engine.largeBodies();
        broker.create(source + ".eu");
        broker.fill(source + ".eu", AddressFullMessagePolicy.DROP);
        broker.create(target, queue -> queue.setAddress(source + ".#"));

        RoutingClients.send(over(protocol), source + ".eu", LARGE);

        assertLargeIn(source + ".#::" + target, protocol);
        assertNoBodiesBut(bodies);
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void sendIsRejectedIfNotEvenTheDeadLetterQueueTakesIt(String protocol) throws Exception {
        var bodies = engine.largeBodies();
        divertSource(true);
        enableDeadLetters(false);

        assertThatThrownBy(() -> RoutingClients.send(over(protocol), source, LARGE))
                .hasMessageContaining("dead-letter queue");

        assertNoBodiesBut(bodies);
    }

    @Test
    void storedSendStaysConfirmedIfItsCopyCannotBeDeadLettered() throws Exception {
        divertSource(false);
        broker.fill(dead, AddressFullMessagePolicy.FAIL);

        sendWithId();

        assertEachHasOne(source, dead);
    }

    @Test
    void rejectedSendCanBeRetriedWithItsDuplicateId() throws Exception {
        divertSource(true);
        enableDeadLetters(false);
        assertThatThrownBy(this::sendWithId).isInstanceOf(ActiveMQException.class);
        broker.create(target);

        sendWithId();

        assertEachHasOne(target);
    }

    @Test
    void rejectedHttpSendCanBeRetriedWithItsDeduplicationId() throws Exception {
        broker.create(source, queue -> queue.setEnabled(false));
        Runnable send = () -> now(engine.broker()
                .sendOnce(
                        engine.find(source),
                        List.of(new NewMessage("body", Duration.ZERO)),
                        new DeduplicationId("id")));
        assertThatThrownBy(send::run).hasMessageContaining(source);
        broker.update(source, queue -> queue.setEnabled(true));

        send.run();

        assertEachHasOne(source);
    }

    @Test
    void messageWhoseMoveIsRejectedAsADuplicateStillCounts() throws Exception {
        sendWithId();
        broker.send(dead, message -> message.putStringProperty(DUPLICATE_ID, "id"));
        var id = broker.awaitFirst(source).getMessageID();

        assertThatThrownBy(() -> broker.control(source).moveMessage(id, dead, true))
                .isInstanceOf(ActiveMQException.class);

        broker.awaitFirst(source);
        RoutingClients.soon().until(() -> broker.queue(source).getDeliveringCount() == 0);
        assertEachHasOne(source, dead);
        assertThat(RoutingClients.receive(broker.core, source)).isEqualTo("body");
        broker.awaitCount(source, 0);
    }

    @Test
    void failedMoveDoesNotMakeItsRetryADuplicate() throws Exception {
        sendWithId();
        enableDeadLetters(false);
        assertMovesFail();
        enableDeadLetters(true);

        broker.control(source).moveMessages("", dead, true);

        assertEachHasOne(dead);
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void undeliverableDeadLetterIsPartOfTheSendersTransaction(String protocol) throws Exception {
        divertSource(true);
        try (var session = over(protocol).createSession(Session.SESSION_TRANSACTED)) {
            ForwardingShards.send(session, source, List.of("rolled back"));
            session.rollback();
            ForwardingShards.send(session, source, List.of("committed"));
            session.commit();

            enableDeadLetters(false);
            assertThatThrownBy(() -> {
                        ForwardingShards.send(session, other, List.of("rolled back"));
                        ForwardingShards.send(session, source, List.of("rejected"));
                        session.commit();
                    })
                    .isInstanceOf(JMSException.class);
        }

        enableDeadLetters(true);
        assertThat(engine.take(dead, 1)).containsExactly("committed");
        assertThat(broker.count(other)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void sendToDlaOnNoRouteStoresOneDeadLetter(boolean isDiverted, boolean hasListener) throws Exception {
        if (hasListener) {
            broker.subscribe(other, target + ".#");
        }
        divertSource(true);
        broker.configure(
                target,
                settings -> settings.setDeadLetterAddress(SimpleString.of(dead)).setSendToDLAOnNoRoute(true));
        broker.create(target, queue -> queue.setFilterString("color = 'red'"));

        broker.send(isDiverted ? source : target);

        assertEachHasOne(dead);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cycleOfDivertsRejectsTheSend(boolean isExclusive) throws Exception {
        var bodies = engine.largeBodies();
        divertSource(isExclusive);
        broker.create(target);
        broker.divert(target, source, isExclusive);

        assertThatThrownBy(() -> RoutingClients.send(broker.core, source, LARGE))
                .hasMessageContaining("cycle of diverts");

        assertThat(broker.count(source) + broker.count(target)).isZero();
        assertNoBodiesBut(bodies);
    }

    @Test
    void messageWhoseMoveThrowsStaysAvailable() throws Exception {
        broker.send(source);
        broker.rollBack(source);
        broker.awaitFirst(dead);
        broker.divert(source, target, true);
        broker.divert(target, source, true);

        assertThatThrownBy(broker.control(dead)::retryMessages).isInstanceOf(ActiveMQException.class);

        assertEachHasOne(dead);
        assertThat(RoutingClients.receive(broker.core, dead)).isEqualTo("body");
    }

    @Test
    void expiredMessageWhoseRoutingThrowsIsRetriedAndHoldsUpNoOther() throws Exception {
        var bodies = engine.largeBodies();
        broker.create(target);
        broker.server()
                .deployDivert(new DivertConfiguration()
                        .setName(other)
                        .setAddress(target)
                        .setForwardingAddress(other)
                        .setFilterString("cycles = true"));
        broker.divert(other, target, true);
        var queues = List.of(source + "-scanned", source + "-last-value", source + "-managed");
        for (var name : queues) {
            broker.create(name, queue -> queue.setLastValue(name.endsWith("last-value")));
            broker.sendExpired(name, target);
            broker.send(name, message -> {
                message.putBooleanProperty("cycles", true).setExpiration(1);
                message.getBodyBuffer().writeString(name.endsWith("scanned") ? LARGE : "");
            });
            RoutingClients.soon().until(() -> broker.control(name).listMessages("").length == 2);
            if (name.endsWith("managed")) {
                var control = broker.control(name);
                var id = (Long) control.listMessages("cycles = true")[0].get("messageID");
                assertThatThrownBy(() -> control.expireMessage(id)).hasMessageContaining("cycle of diverts");
            }
            broker.scanForExpired(name);
        }
        broker.awaitCount(target, queues.size());
        queues.forEach(RoutingRulesTest::assertEachHasOne);

        broker.server().destroyDivert(SimpleString.of(other));
        for (var name : queues) {
            broker.awaitFirst(name);
            broker.scanForExpired(name);
            broker.awaitCount(name, 0);
        }

        broker.awaitCount(target, 2L * queues.size());
        broker.control(target).removeAllMessages();
        assertNoBodiesBut(bodies);
    }

    @Test
    void undeliverableCopyOfADivertedNotificationIsNoDeadLetter() throws Exception {
        var notifications = broker.server().getConfiguration().getManagementNotificationAddress();
        var audit = source + "-audit";
        broker.create(audit);
        broker.divert(audit, target, false);
        broker.divert(notifications.toString(), audit, false);

        broker.create(source + "-new");
        await().until(() -> broker.count(audit) > 0);
        broker.server().destroyDivert(SimpleString.of(notifications + "-to-" + audit));
        broker.send(dead);

        assertEachHasOne(dead);
    }

    @Test
    void undeliverableNotificationIsNoDeadLetter() throws Exception {
        var notifications = broker.server().getConfiguration().getManagementNotificationAddress();
        broker.divert(notifications.toString(), target, false);

        broker.send(source);
        broker.server().destroyDivert(SimpleString.of(notifications + "-to-" + target));
        broker.send(dead);

        assertEachHasOne(dead);
    }

    @ParameterizedTest
    @ValueSource(ints = {JmsMessageSupport.RELEASED, JmsMessageSupport.MODIFIED_FAILED, JmsMessageSupport.REJECTED})
    void lastValueQueueKeepsAMessageThatAnAmqpConsumerReturns(int outcome) throws Exception {
        enableDeadLetters(false);
        broker.create(source, queue -> queue.setLastValueKey("key"));
        broker.send(source, message -> message.putStringProperty("key", "a"));

        broker.settle(source, outcome);
        assertMovesFail();

        assertThat(RoutingClients.receive(broker.amqp, source)).isEqualTo("body");
        broker.awaitCount(source, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delayedMessageStaysDelayedIfItsMoveFails(boolean isLastValue) throws Exception {
        enableDeadLetters(false);
        broker.create(source, queue -> queue.setLastValue(isLastValue));
        broker.send(source, message -> message.setScheduledDeliveryTime(System.currentTimeMillis() + 30_000));
        broker.awaitCount(source, 1);

        var unused = catchThrowable(() -> broker.control(source).moveMessages("", dead));
        RoutingClients.send(broker.core, source, "due");

        assertThat(RoutingClients.receive(broker.core, source)).isEqualTo("due");
        assertEachHasOne(source);
    }

    @Test
    void pagedMessagesStayInOrderIfTheirMoveFails() throws Exception {
        var bodies = failToMovePagedMessages();

        assertThat(engine.take(source, bodies.size())).isEqualTo(bodies);
        broker.awaitCount(source, 0);
    }

    @Test
    void keptMessagesSurviveARestart() throws Exception {
        var bodies = failToMovePagedMessages();
        broker.rollBack(source);
        broker.create(other);
        broker.sendExpired(other, dead);
        broker.scanForExpired(other);

        broker.close();
        engine.restart();
        broker = new RoutingClients(engine);

        assertEachHasOne(other);
        assertThat(engine.take(source, bodies.size())).isEqualTo(bodies);
    }

    private List<String> failToMovePagedMessages() throws Exception {
        broker.configure(
                source,
                settings -> settings.setDeadLetterAddress(SimpleString.of(dead))
                        .setMaxSizeMessages(5)
                        .setMaxReadPageMessages(10));
        enableDeadLetters(false);
        var bodies = ForwardingShards.numbered("m", 130);
        try (var session = broker.core.createSession()) {
            ForwardingShards.send(session, source, bodies);
        }
        assertThat(broker.queue(source).getPagingStore().isPaging()).isTrue();
        assertMovesFail();
        broker.awaitCount(source, bodies.size());
        return bodies;
    }

    private void assertMovesFail() {
        var control = broker.control(source);
        assertThatThrownBy(() -> control.moveMessages("", dead)).hasMessageContaining("stay in queue");
        assertThatThrownBy(() -> control.sendMessagesToDeadLetterAddress("")).hasMessageContaining("stay in queue");
        broker.move(MessageMove.Kind.MOVE, source, dead, RemoteQueues.NONE);
    }

    private void divertSource(boolean isExclusive) throws Exception {
        broker.create(source);
        broker.configure(
                target,
                settings -> settings.setDeadLetterAddress(SimpleString.of(dead)).setAutoCreateQueues(false));
        broker.divert(source, target, isExclusive);
    }

    private void enableDeadLetters(boolean isEnabled) throws Exception {
        broker.update(dead, queue -> queue.setEnabled(isEnabled));
    }

    private void sendWithId() throws Exception {
        broker.send(source, message -> message.putStringProperty(DUPLICATE_ID, "id"));
    }

    private static void redrive(String queue) {
        broker.awaitCount(queue, 1);
        broker.awaitFirst(queue);
        broker.move(MessageMove.Kind.REDRIVE, queue, "", RemoteQueues.NONE);
    }

    private static Connection over(String protocol) {
        return protocol.equals("core") ? broker.core : broker.amqp;
    }

    private static void assertEachHasOne(String... queues) {
        List.of(queues).forEach(queue -> broker.awaitCount(queue, 1));
    }

    private static void assertLargeIn(String queue, String protocol) throws JMSException {
        assertThat(RoutingClients.receive(over(protocol), queue)).isEqualTo(LARGE);
    }

    private static void assertNoBodiesBut(Set<Long> earlier) {
        RoutingClients.soon()
                .untilAsserted(() -> assertThat(engine.largeBodies()).isSubsetOf(earlier));
    }
}
