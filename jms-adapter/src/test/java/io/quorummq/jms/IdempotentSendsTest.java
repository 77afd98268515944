/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import jakarta.jms.CompletionListener;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.jms.JmsQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class IdempotentSendsTest {
    private static final String ID = "_AMQ_DUPL_ID";
    private static final String PATIENT = "?amqp.idleTimeout=120000&jms.connectTimeout=120000";
    private static final Queue ORDERS = new JmsQueue("orders");

    private PlainArtemisBroker broker;
    private JMSContext context;

    @BeforeEach
    void start() throws Exception {
        broker = PlainArtemisBroker.start(0);
        context = factory(broker.port(), true).createContext();
    }

    @AfterEach
    void stop() throws Exception {
        context.close();
        broker.stop();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void sendWhoseConfirmationIsLostIsStoredOnceUnlessThatIsTurnedOff(boolean idempotent, int repeats)
            throws Exception {
        try (var proxy = new CuttingProxy(broker.port());
                var sender = factory(proxy.port(), idempotent).createContext()) {
            var producer = sender.createProducer().setDisableMessageID(true).send(ORDERS, "first");
            proxy.dropResponses();
            var send = CompletableFuture.runAsync(() -> producer.send(ORDERS, "second"));
            try (var consumer = context.createConsumer(ORDERS)) {
                assertThat(consumer.receiveBody(String.class)).isEqualTo("first");
                assertThat(consumer.receiveBody(String.class)).isEqualTo("second");
            }

            proxy.cut();
            send.get();

            assertThat(drain()).hasSize(repeats);
        }
    }

    @Test
    void everySendOfOneMessageObjectIsStoredAndLeavesItUnchanged() throws Exception {
        var message = context.createBytesMessage();
        message.writeBytes(new byte[] {1, 2});

        context.createProducer().send(ORDERS, message);
        context.createProducer().send(ORDERS, message);

        assertThat(message.propertyExists(ID)).isFalse();
        assertThat(drain())
                .hasSize(2)
                .allSatisfy(stored -> assertThat(stored.getBody(byte[].class)).containsExactly(1, 2));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false"})
    void receivedMessageCanBeSentBackToItsQueue(boolean idempotent, boolean transacted) throws Exception {
        context.createProducer().send(ORDERS, "again");
        var received = drain().get(0);

        try (var forwarder = factory(broker.port(), idempotent)
                .createContext(transacted ? JMSContext.SESSION_TRANSACTED : JMSContext.AUTO_ACKNOWLEDGE)) {
            forwarder.createProducer().send(ORDERS, received).send(ORDERS, received);
            if (transacted) {
                forwarder.commit();
            }
        }

        assertThat(drain()).hasSize(2);
    }

    @Test
    void idOfTheApplicationIsKept() throws Exception {
        context.createProducer().setProperty(ID, "order-17").send(ORDERS, "a").send(ORDERS, "a");

        assertThat(drain()).extracting(stored -> stored.getStringProperty(ID)).containsExactly("order-17");
    }

    @Test
    void transactionsAndTemporaryQueuesGetNoIds() throws Exception {
        var replies = context.createTemporaryQueue();
        context.createProducer().send(replies, "a");
        try (var transaction = context.createContext(JMSContext.SESSION_TRANSACTED)) {
            transaction.createProducer().send(ORDERS, "b");
            transaction.commit();
        }

        assertThat(context.createConsumer(replies).receive().propertyExists(ID)).isFalse();
        assertThat(drain().get(0).propertyExists(ID)).isFalse();
    }

    @Test
    void asynchronousSendKeepsItsContentAndCompletesWithTheOriginal() throws Exception {
        var message = context.createMapMessage();
        message.setInt("items", 3);
        var completed = new CompletableFuture<Message>();

        context.createProducer()
                .setPriority(7)
                .setTimeToLive(3_600_000)
                .setProperty("region", "eu")
                .setAsync(new CompletionListener() {
                    @Override
                    public void onCompletion(Message sent) {
                        completed.complete(sent);
                    }

                    @Override
                    public void onException(Message sent, Exception failure) {
                        completed.completeExceptionally(failure);
                    }
                })
                .send(ORDERS, message);

        assertThat(completed.get()).isSameAs(message);
        var stored = drain().get(0);
        assertThat(stored.propertyExists(ID)).isTrue();
        assertThat(stored.getBody(Object.class)).isEqualTo(Map.of("items", 3));
        assertThat(stored.getStringProperty("region")).isEqualTo("eu");
        assertThat(stored.getJMSPriority()).isEqualTo(7);
        assertThat(stored.getJMSMessageID()).isEqualTo(message.getJMSMessageID());
        assertThat(stored.getJMSExpiration()).isEqualTo(message.getJMSExpiration());
    }

    @Test
    void optionMustBeTrueOrFalse() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new QuorumMqConnectionFactory("quorummq://127.0.0.1?idempotentSends=yes"))
                .withMessageContaining("idempotentSends=yes, allowed: true or false");
    }

    private static QuorumMqConnectionFactory factory(int port, boolean idempotent) {
        return new QuorumMqConnectionFactory(
                "quorummq://127.0.0.1:" + port + PATIENT + (idempotent ? "" : "&idempotentSends=false"),
                "AKIDme",
                "my-key");
    }

    private List<Message> drain() throws Exception {
        context.createProducer().setProperty("last", true).send(ORDERS, "");
        var stored = new ArrayList<Message>();
        try (var consumer = context.createConsumer(ORDERS)) {
            for (var next = consumer.receive(); !next.propertyExists("last"); next = consumer.receive()) {
                stored.add(next);
            }
        }
        return stored;
    }
}
