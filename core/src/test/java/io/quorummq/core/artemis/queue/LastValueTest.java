/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the consumers of a last-value queue end with the newest value, whenever an older one returns. */
final class LastValueTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration LONG_DELAY = Duration.ofHours(1);

    private TestEngine engine;
    private Connection connection;

    @TempDir
    private Path home;

    private void start(Duration redeliveryDelay) throws JMSException {
        start(redeliveryDelay, "");
    }

    private void start(Duration redeliveryDelay, String moreSettings) throws JMSException {
        engine = TestEngine.withBrokerXml(
                home,
                xml -> xml.replace(
                        "</address-settings>",
                        "<address-setting match=\"prices\"><default-last-value-key>article</default-last-value-key>"
                                + "<redelivery-delay>" + redeliveryDelay.toMillis() + "</redelivery-delay>"
                                + moreSettings + "</address-setting></address-settings>"));
        connection = engine.core();
    }

    private void restart() throws JMSException {
        connection.close();
        engine.restart();
        connection = engine.core();
    }

    @AfterEach
    void stop() throws JMSException {
        connection.close();
        engine.close();
    }

    private Queue queue() {
        return engine.server().locateQueue(SimpleString.of("prices"));
    }

    private void send(String body, long dueMillis) throws JMSException {
        try (var session = connection.createSession()) {
            var message = session.createTextMessage(body);
            message.setStringProperty("article", "17");
            if (dueMillis > 0) {
                message.setLongProperty(Message.HDR_SCHEDULED_DELIVERY_TIME.toString(), dueMillis);
            }
            session.createProducer(session.createQueue("prices")).send(message);
        }
    }

    /** Sends a value, and returns the open transaction that has received it. */
    private Session sendAndHold(String body) throws JMSException {
        send(body, 0);
        return hold(body);
    }

    private Session hold(String body) throws JMSException {
        var session = connection.createSession(Session.SESSION_TRANSACTED);
        try (var consumer = session.createConsumer(session.createQueue("prices"))) {
            assertThat(consumer.receive(PATIENCE.toMillis()).getBody(String.class))
                    .isEqualTo(body);
        }
        return session;
    }

    private List<String> drain() throws JMSException {
        TestEngine.awaitExecutor(queue());
        var bodies = new ArrayList<String>();
        try (var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue("prices"))) {
            for (var message = consumer.receiveNoWait(); message != null; message = consumer.receiveNoWait()) {
                bodies.add(message.getBody(String.class));
            }
        }
        return bodies;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newValueReplacesOneThatWaitsForRedelivery(boolean isRestarted) throws Exception {
        start(LONG_DELAY);
        sendAndHold("old").rollback();
        await().atMost(PATIENCE).until(() -> queue().getScheduledCount() == 1);
        if (isRestarted) {
            restart();
        }

        send("new", 0);

        assertThat(drain()).containsExactly("new");
        await().atMost(PATIENCE).until(() -> queue().getScheduledCount() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void valueThatWasInDeliveryAtARestartDoesNotFollowANewerOne(boolean wasDelayed) throws Exception {
        start(Duration.ZERO);
        send("old", wasDelayed ? Instant.now().toEpochMilli() : 0);
        hold("old");
        var newer = sendAndHold("new");
        if (!wasDelayed) {
            newer.commit();
        }

        engine.restart();
        connection.close();
        connection = engine.core();

        await().atMost(PATIENCE).until(() -> queue().getScheduledCount() == 0);
        assertThat(queue().getMessagesAdded()).isEqualTo(wasDelayed ? 1 : 0);
        assertThat(drain()).isEqualTo(wasDelayed ? List.of("new") : List.of());
    }

    @Test
    void pagedValueThatWasInDeliveryAtACrashDoesNotFollowANewerOne(@TempDir Path crashed) throws Exception {
        start(Duration.ZERO, TestEngine.PAGING);
        sendAndHold("in the journal");
        assertThat(queue().getPagingStore().isPaging()).isTrue();
        sendAndHold("old");
        sendAndHold("new").commit();

        TestEngine.copy(home, crashed);
        stop();
        home = crashed;
        start(Duration.ZERO, TestEngine.PAGING);

        assertThat(drain()).isEmpty();
        await().atMost(PATIENCE).until(() -> queue().getMessagesReplaced() == 1 && queue().getMessageCount() == 0);
        send("next", 0);
        hold("next");
    }

    @Test
    void valueThatWasDueLastRemainsIfBothAreReleasedTogether() throws Exception {
        start(Duration.ZERO);
        var due = Instant.now().plus(LONG_DELAY).toEpochMilli();
        send("later", due + 1);
        send("earlier", due);

        queue().deliverScheduledMessages();

        assertThat(drain()).containsExactly("later");
    }

    @Test
    void rolledBackValueDoesNotFollowANewerOneThatWasConsumed() throws Exception {
        start(Duration.ZERO);
        var old = sendAndHold("old");
        sendAndHold("new").commit();

        old.rollback();

        assertThat(drain()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newerOfTwoRolledBackValuesRemains(boolean isOlderFirst) throws Exception {
        start(Duration.ZERO);
        var older = sendAndHold("old");
        var newer = sendAndHold("new");

        (isOlderFirst ? older : newer).rollback();
        (isOlderFirst ? newer : older).rollback();

        assertThat(drain()).containsExactly("new");
    }

    @Test
    void restartDoesNotLetAScheduledValueReplaceTheCurrentOneEarly() throws Exception {
        start(Duration.ZERO);
        send("current", 0);
        send("future", Instant.now().plus(LONG_DELAY).toEpochMilli());

        restart();
        queue().deliverAsync();

        assertThat(drain()).containsExactly("current");
        assertThat(queue().getScheduledCount()).isOne();
    }

    @Test
    void valueThatBecomesDueDuringARestartReplacesTheCurrentOne() throws Exception {
        start(Duration.ZERO);
        var due = Instant.now().plusSeconds(3);
        send("delayed", due.toEpochMilli());
        // Loading these takes long enough for the delayed value to appear before the current one.
        try (var session = connection.createSession(Session.SESSION_TRANSACTED)) {
            var producer = session.createProducer(session.createQueue("prices"));
            for (var i = 0; i < 1000; i++) {
                producer.send(session.createTextMessage("without a key"));
            }
            session.commit();
        }
        send("current", 0);
        connection.close();
        // If the value became due while the engine stops, the new engine would have nothing to replace.
        assumeThat(Instant.now().plusSeconds(1)).isBefore(due);

        engine.restartAfter(due);
        connection = engine.core();

        await().atMost(PATIENCE).until(() -> queue().getMessagesReplaced() == 1);
        hold("delayed");
    }

    @Test
    void lastOfTheValuesThatBecomeDueTogetherRemains() throws Exception {
        start(Duration.ZERO);
        var due = Instant.now().plusSeconds(1).toEpochMilli();
        send("first", due);
        send("second", due);

        await().atMost(PATIENCE).until(() -> queue().getMessagesReplaced() == 1);

        assertThat(drain()).containsExactly("second");
    }
}
