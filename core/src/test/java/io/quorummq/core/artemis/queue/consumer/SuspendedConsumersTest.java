/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a core consumer whose queue is deleted resumes transparently when the queue is recreated. */
public class SuspendedConsumersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String RETURNING =
            "reconnectAttempts=0&failoverAttempts=-1&useTopologyForLoadBalancing=false&retryInterval=50";

    @TempDir
    Path home;

    private final List<JMSException> told = new CopyOnWriteArrayList<>();
    private final List<String> heard = new CopyOnWriteArrayList<>();

    private Connection connect(TestEngine engine, String options) throws JMSException {
        var connection = new ActiveMQConnectionFactory("(tcp://127.0.0.1:" + engine.port() + ")?" + options)
                .createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
        connection.setExceptionListener(told::add);
        connection.start();
        return connection;
    }

    private MessageListener listener() {
        return message -> {
            try {
                heard.add(((TextMessage) message).getText());
            } catch (JMSException e) {
                throw new IllegalStateException(e);
            }
        };
    }

    private static void delete(TestEngine engine) {
        now(engine.broker().delete(engine.orders()));
    }

    private static String text(MessageConsumer consumer) throws JMSException {
        return ((TextMessage) consumer.receive(PATIENCE.toMillis())).getText();
    }

    @ParameterizedTest
    @CsvSource({"orders, true", "orders, false", "orders::orders, true", "orders::orders, false"})
    void listenerReceivesMessagesFromRecreatedQueue(String name, boolean restart) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = connect(engine, RETURNING);
                var session = connection.createSession()) {
            engine.create();
            session.createConsumer(session.createQueue(name)).setMessageListener(listener());
            engine.send("first");
            await().atMost(PATIENCE).until(() -> heard.contains("first"));

            delete(engine);
            if (restart) {
                engine.restart();
                await().atMost(PATIENCE).until(() -> !told.isEmpty());
            }
            engine.create();
            engine.send("second");

            await().atMost(PATIENCE).until(() -> heard.contains("second"));
            assertThat(told.isEmpty()).isNotEqualTo(restart);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.CLIENT_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
    void acknowledgingMessagesOfDeletedQueueDoesNotFail(int mode) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = connect(engine, RETURNING);
                var session = connection.createSession(mode)) {
            engine.create();
            engine.send("one", "two", "three");
            var consumer = session.createConsumer(session.createQueue("orders"));
            assertThat(text(consumer)).isEqualTo("one");
            await().until(() -> engine.gate().getDeliveringCount() >= 2);

            delete(engine);
            engine.create();
            engine.send("new");

            for (var expected : List.of("two", "three", "new")) {
                var message = consumer.receive(PATIENCE.toMillis());
                assertThat(message.getBody(String.class)).isEqualTo(expected);
                if (mode == Session.CLIENT_ACKNOWLEDGE) {
                    message.acknowledge();
                }
            }
            if (mode == Session.SESSION_TRANSACTED) {
                session.commit();
            }
            await().atMost(PATIENCE).until(() -> engine.gate().getMessageCount() == 0);
            assertThat(told).isEmpty();
        }
    }

    @Test
    void commitSucceedsWithMessagesOfSeveralDeletedQueues() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = connect(engine, RETURNING);
                var session = connection.createSession(Session.SESSION_TRANSACTED)) {
            engine.create();
            var consumer = session.createConsumer(session.createQueue("orders"));
            for (var round = 0; round < 3; round++) {
                engine.send("old");
                assertThat(text(consumer)).isEqualTo("old");
                engine.send("prefetched");
                await().until(() -> engine.gate().getDeliveringCount() == 2);
                delete(engine);
                engine.create();
                await().until(() -> engine.gate().getConsumerCount() == 1);
                delete(engine);
                engine.create();
                assertThat(text(consumer)).isEqualTo("prefetched");

                session.commit();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&consumerWindowSize=0"})
    void receiveNoWaitReturnsNullWhileQueueIsDeleted(String fetchesAhead) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = connect(engine, RETURNING + fetchesAhead);
                var session = connection.createSession()) {
            engine.create();
            var consumer = session.createConsumer(session.createQueue("orders"));

            delete(engine);

            assertThat(consumer.receiveNoWait()).isNull();
            assertThat(consumer.receiveNoWait()).isNull();
            engine.create();
            engine.send("second");
            assertThat(text(consumer)).isEqualTo("second");
        }
    }

    @Test
    void consumerClosedWhileQueueIsDeletedReceivesNothing() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = connect(engine, RETURNING);
                var session = connection.createSession()) {
            engine.create();
            var consumer = session.createConsumer(session.createQueue("orders"));
            delete(engine);

            consumer.close();
            engine.create();
            engine.send("for others");

            assertThat(engine.gate().getConsumerCount()).isZero();
            assertThat(engine.receive(1, PATIENCE)).hasSize(1);
        }
    }
}
