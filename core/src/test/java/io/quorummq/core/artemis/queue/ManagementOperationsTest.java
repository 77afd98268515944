/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.AMQP;
import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.CMQ;
import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.CORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ManagementClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests Artemis' management operations on queues with leased, delayed and paged messages. */
final class ManagementOperationsTest {
    private static final int BODY_BYTES = 2000;
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static TestEngine engine;
    private static ProtocolTestClients clients;

    private final String name = "q" + NAMES.incrementAndGet();
    private final String target = name + "-target";
    private final ManagementClient queue = new ManagementClient(clients, "queue." + name);
    private final ManagementClient address = new ManagementClient(clients, "address." + name);

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        engine.create("ExpiryQueue", QueueAttributes.DEFAULT);
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    static void stop() throws Exception {
        clients.close();
        engine.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsAndSizesIncludeHiddenMessages(boolean isPaged) throws Exception {
        fill(isPaged);

        for (var count : List.of("getMessageCount", "getDurableMessageCount", "countMessages")) {
            assertThat(queue.number(count)).as(count).isEqualTo(5);
        }
        assertThat(address.number("getMessageCount")).isEqualTo(5);
        assertThat(address.number("getNumberOfMessages")).isEqualTo(5);
        assertThat(queue.number("getDurableScheduledCount")).isEqualTo(2);
        assertThat(queue.number("getScheduledSize") / BODY_BYTES).isEqualTo(2);
        assertThat(queue.number("getDurableScheduledSize") / BODY_BYTES).isEqualTo(2);
        assertThat(queue.number("getPersistentSize") / BODY_BYTES).isEqualTo(5);
        // Artemis adds the paged messages that are in memory twice.
        assertThat(queue.number("getDurablePersistentSize") / BODY_BYTES).isGreaterThanOrEqualTo(5);
        assertThat(address.call("isPaging")).isEqualTo(isPaged);
        assertThat(address.number("getNumberOfPages")).isEqualTo(isPaged ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listsSeparateVisibleFromDelayedMessages(boolean isPaged) throws Exception {
        fill(isPaged);

        // Artemis lists every unacknowledged message of a page.
        var listed = isPaged ? 3 : 2;
        assertThat(queue.list("messageID", "listMessages", "")).hasSize(listed);
        assertThat(queue.number("countMessages", "state IS NOT NULL")).isEqualTo(listed);
        assertThat(engine.server().getManagementService().getQueueControl(name).browse())
                .hasSize(listed);
        assertThat(queue.call("listMessagesAsJSON", "")).asString().contains("first", "second");
        assertThat(queue.call("listScheduledMessagesAsJSON"))
                .asString()
                .contains("near", "distant")
                .doesNotContain("leased");
        assertThat(queue.call("peekFirstScheduledMessageAsJSON")).asString().contains("near");
        assertThat(queue.call("peekFirstMessageAsJSON")).asString().contains("first");
        assertThat(queue.call("getFirstMessageAsJSON")).asString().contains("first");
    }

    @Test
    void listOfDelayedMessagesIsLimited() throws Exception {
        create();
        var near = new NewMessage("near", Duration.ofSeconds(110));
        TestEngine.now(engine.broker().send(engine.find(name), Collections.nCopies(1000, near)));
        send("distant", 7200);
        await().until(() -> queue.number("getScheduledCount") == 1001);

        assertThat(queue.list("messageID", "listScheduledMessages").size()).isEqualTo(1000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removalsIncludeHiddenMessages(boolean isPaged) throws Exception {
        fill(isPaged);

        assertThat(queue.call("removeMessage", delayedIds().get(1))).isEqualTo(true);
        assertThat(queue.number("removeMessages", "state IN ('leased', 'first')"))
                .isEqualTo(2);
        assertThat(isPaged ? address.number("purge") : queue.number("removeAllMessages"))
                .isEqualTo(2);
        await().until(() -> queue.number("getMessageCount") == 0);
    }

    @ParameterizedTest
    @CsvSource({
        "false, moveMessage, moveMessages, , getMessagesAcknowledged",
        "true, moveMessage, moveMessages, , getMessagesAcknowledged",
        "false, expireMessage, expireMessages, ExpiryQueue, getMessagesExpired",
        "true, expireMessage, expireMessages, ExpiryQueue, getMessagesExpired",
        "false, sendMessageToDeadLetterAddress, sendMessagesToDeadLetterAddress, DLQ, getMessagesKilled",
        "true, sendMessageToDeadLetterAddress, sendMessagesToDeadLetterAddress, DLQ, getMessagesKilled"
    })
    void visibleMessagesAreMovedAndRetried(boolean isPaged, String one, String many, String configured, String counter)
            throws Exception {
        fill(isPaged);
        var id = queue.list("messageID", "listMessages", "").get(0);
        var added = queue.number("getMessagesAdded");

        assertThat(configured == null ? queue.call(one, id, target) : queue.call(one, id))
                .isEqualTo(true);
        assertThat(configured == null ? queue.number(many, "", target) : queue.number(many, ""))
                .isOne();

        var other = new ManagementClient(clients, "queue." + (configured == null ? target : configured));
        await().until(() -> queue.number(counter) == 2 && other.number("getMessageCount") == 2);
        assertThat(other.call(
                        "retryMessage",
                        other.list("messageID", "listMessages", "").get(0)))
                .isEqualTo(true);
        assertThat(other.number("retryMessages")).isOne();
        assertThat(engine.take(name, 2)).hasSize(2);
        assertThat(queue.number("getMessagesAdded")).isEqualTo(added + 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void visibleMessagesAreCopiedAndReprioritized(boolean isPaged) throws Exception {
        fill(isPaged);
        var id = queue.list("messageID", "listMessages", "").get(0);

        assertThat(queue.call("copyMessage", id, target)).isEqualTo(true);
        assertThat(queue.call("changeMessagePriority", id, 8)).isEqualTo(true);
        assertThat(queue.number("changeMessagesPriority", "state = 'second'", 7))
                .isOne();

        assertThat(clients.receive(CMQ, target)).hasSize(BODY_BYTES);
        assertThat(queue.list("priority", "listMessages", "")).startsWith(8L, 7L);
        assertThat(queue.number("getMessageCount")).isEqualTo(5);
    }

    @Test
    void operationOnOneDelayedMessageFails() throws Exception {
        fill(false);

        for (var id : delayedIds()) {
            assertRejected("moveMessage", id, target);
            assertRejected("copyMessage", id, target);
            assertRejected("sendMessageToDeadLetterAddress", id);
            assertRejected("changeMessagePriority", id, 9);
        }
        assertThat(queue.call("moveMessage", 1L, target)).isEqualTo(false);
        assertThat(delayedIds()).hasSize(2);

        queue.call("pause");
        queue.call("deliverScheduledMessages", "");
        await().until(() -> engine.gate(name).getPendingMessageCount() == 4);
        assertThat(queue.number("moveMessages", "", target)).isEqualTo(4);
    }

    @Test
    void operationsByFilterSkipDelayedMessagesWithOneWarning() throws Exception {
        fill(false);
        var log = new StringWriter();
        var appender = WriterAppender.newBuilder().setName(name).setTarget(log).build();
        var logger = (Logger) LogManager.getLogger(ScheduledMessagesQueue.class);
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.WARN);
        try {
            assertThat(queue.number("moveMessages", "state <> 'other'", target)).isEqualTo(2);
            assertThat(log.toString()).contains(name, "2 delayed messages", "deliverScheduledMessages");

            assertThat(queue.number("moveMessages", "", target)).isZero();
            assertThat(queue.number("retryMessages")).isZero();
            assertThat(queue.call("retryMessage", delayedIds().get(0))).isEqualTo(false);
            assertThat(queue.number("sendMessagesToDeadLetterAddress", "")).isZero();
            assertThat(queue.number("changeMessagesPriority", "", 9)).isZero();
        } finally {
            logger.removeAppender(appender);
        }
        assertThat(log.toString()).containsOnlyOnce("Queue " + name + ":");
        assertThat(delayedIds()).hasSize(2);
    }

    private void assertRejected(String operation, Object... arguments) {
        assertThatThrownBy(() -> queue.call(operation, arguments), operation)
                .hasMessageContaining("deliverScheduledMessages");
    }

    @Test
    void lastValueQueueKeepsTheDelayedMessagesThatAnOperationLeaves() throws Exception {
        engine.server().createQueue(QueueConfiguration.of(name).setLastValueKey("state"));
        engine.create(target, QueueAttributes.DEFAULT);
        send("one", 7200);
        send("other", 7200);
        await().until(() -> delayedIds().size() == 2);
        var id = delayedIds().get(0);

        queue.call("copyMessage", id, target);
        queue.call("changeMessagePriority", id, 8);
        queue.call("changeMessagesPriority", "", 9);
        queue.call("retryMessages");
        assertThat(delayedIds()).hasSize(2);
        assertThat(queue.number("moveMessages", 10, "", target, false, 1)).isOne();
        assertThat(delayedIds()).hasSize(1);
    }

    @Test
    void deliveriesAndGroupsOfConsumersAreListed() throws Exception {
        create();
        try (var session = clients.session(AMQP, Session.CLIENT_ACKNOWLEDGE)) {
            var consumer = session.createConsumer(session.createQueue(name));
            for (var group : List.of("red", "blue")) {
                sendWith("JMSXGroupID", group, 0);
                assertThat(consumer.receive(20_000)).isNotNull();
            }

            assertThat(queue.number("getDeliveringCount")).isEqualTo(2);
            assertThat(queue.number("countDeliveringMessages", "JMSXGroupID = 'red'"))
                    .isOne();
            assertThat(queue.call("listGroupsAsJSON")).asString().contains("red", "blue");
            queue.call("resetGroup", "red");
            assertThat(queue.number("getGroupCount")).isOne();
            queue.call("resetAllGroups");
            assertThat(queue.number("getGroupCount")).isZero();
        }
    }

    @Test
    void pauseBlockAndDisableApplyToHttpClients() throws Exception {
        create();
        for (var control : List.of(queue, address)) {
            control.call("pause");
            clients.send(CMQ, name, "held");
            assertThat(control.call("isPaused")).isEqualTo(true);
            assertThat(engine.receiveFrom(name, 1, Duration.ZERO)).isEmpty();
            control.call("resume");
            assertThat(clients.receive(CMQ, name)).isEqualTo("held");
        }

        address.call("block");
        assertThatThrownBy(() -> clients.send(CMQ, name, "blocked")).hasMessageContaining("blocked");
        address.call("unblock");
        queue.call("disable");
        assertThatThrownBy(() -> clients.send(CMQ, name, "disabled")).hasMessageContaining(name);
        queue.call("enable");
        clients.send(CMQ, name, "accepted");
        assertThat(engine.take(name, 1)).containsExactly("accepted");
    }

    @Test
    void duplicateIdsAreCountedAndCleared() throws Exception {
        create();
        sendWith("_AMQ_DUPL_ID", "same", 0);
        assertThat(address.number("getCurrentDuplicateIdCacheSize")).isOne();

        assertThat(address.call("clearDuplicateIdCache")).isEqualTo(true);

        sendWith("_AMQ_DUPL_ID", "same", 0);
        assertThat(engine.take(name, 2)).hasSize(2);
    }

    @Test
    void addressSendsAMessage() throws Exception {
        create();
        var login = TestEngine.CREDENTIAL;

        address.call("sendMessage", Map.of(), 3, "sent", true, login.secretId(), login.secretKey());

        assertThat(clients.receive(CORE, name)).isEqualTo("sent");
    }

    @Test
    void replayIsRejected() {
        create();

        assertThatThrownBy(() -> address.call("replay", name, "")).hasMessageContaining("retention");
    }

    private void create() {
        engine.create(name, QueueAttributes.DEFAULT);
    }

    /** Creates a queue with a leased message, two visible ones, and delayed ones in memory and on disk. */
    private void fill(boolean isPaged) throws Exception {
        create();
        engine.create(target, QueueAttributes.DEFAULT);
        send("near", 110);
        send("distant", 7200);
        if (isPaged) {
            engine.gate(name).getPagingStore().startPaging();
        }
        for (var state : List.of("leased", "first", "second")) {
            send(state, 0);
        }
        assertThat(engine.receiveFrom(name, 1, Duration.ofSeconds(20))).hasSize(1);
        await().pollDelay(Duration.ZERO)
                .until(() -> engine.gate(name).getPendingMessageCount() == 2 && queue.number("getScheduledCount") == 2);
    }

    private List<Object> delayedIds() throws Exception {
        return queue.list("messageID", "listScheduledMessages");
    }

    private void send(String state, int delaySeconds) throws JMSException {
        sendWith("state", state, delaySeconds);
    }

    private void sendWith(String property, String value, int delaySeconds) throws JMSException {
        clients.send(
                AMQP,
                name,
                session -> {
                    var message = session.createTextMessage("x".repeat(BODY_BYTES));
                    message.setStringProperty(property, value);
                    return message;
                },
                producer -> producer.setDeliveryDelay(delaySeconds * 1000L));
    }
}
