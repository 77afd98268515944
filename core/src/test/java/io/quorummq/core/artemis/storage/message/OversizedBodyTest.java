/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.ConversionMemory;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests that a body that is too large for a consumer is not loaded for it. The node keeps running, the message is
 * retained, and the next message is delivered.
 */
@Isolated("takes the memory for conversions, which all engines of a process share")
final class OversizedBodyTest {
    private static final int TOO_LARGE = (16 << 20) + 1;
    private static final String QUEUE = "uploads";

    private TestEngine engine;

    @BeforeEach
    void open(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void oversizedBodyIsLeftForJmsAndDoesNotBlockOthers() throws Exception {
        try (var connection = engine.core();
                var session = connection.createSession()) {
            var large = session.createBytesMessage();
            large.writeBytes(new byte[TOO_LARGE]);
            send(session, large, session.createTextMessage("next"));

            assertThat(engine.receiveFrom(QUEUE, 2, Duration.ofSeconds(10)))
                    .extracting(Delivery::body)
                    .containsExactly("next");

            try (var consumer = session.createConsumer(session.createQueue(QUEUE))) {
                var received = (BytesMessage) consumer.receive(30_000);
                assertThat(received.getBodyLength()).isEqualTo(TOO_LARGE);
            }
        }
    }

    @Test
    void compressedBodyAboveLimitIsNotInflated() throws Exception {
        try (var connection = engine.core();
                var session = connection.createSession()) {
            send(session, messageDeclaringHugeSize(session), session.createTextMessage("next"));

            assertThat(engine.receiveFrom(QUEUE, 2, Duration.ofSeconds(10)))
                    .extracting(Delivery::body)
                    .containsExactly("next");
        }
    }

    @Test
    void queueWithSizeLimitRejectsOversizedBodyWithoutReadingIt() throws Exception {
        engine.create(QUEUE, QueueAttributes.DEFAULT);
        try (var connection = engine.core();
                var session = connection.createSession()) {
            assertThatThrownBy(() -> send(session, messageDeclaringHugeSize(session)))
                    .isInstanceOf(JMSException.class)
                    .hasMessageContaining("exceed maximum message size");
        }
    }

    @Test
    void sizeThatIsDeclaredAsAStringIsNotAllocatedForASelectorOrAConversion() throws Exception {
        try (var connection = engine.core();
                var session = connection.createSession()) {
            var huge = session.createTextMessage("<b/>");
            huge.setStringProperty("_AMQ_LARGE_COMPRESSED", "true");
            huge.setStringProperty("_AMQ_LARGE_SIZE", String.valueOf(Integer.MAX_VALUE - 8));
            send(session, huge, session.createTextMessage("<a>next</a>"), session.createTextMessage("last"));

            try (var consumer = session.createConsumer(session.createQueue(QUEUE), "XPATH '/a'")) {
                assertThat(consumer.receive(10_000).getBody(String.class)).isEqualTo("<a>next</a>");
            }
            assertThat(engine.receiveFrom(QUEUE, 1, Duration.ofSeconds(10)))
                    .extracting(Delivery::body)
                    .containsExactly("last");
        }
    }

    @Test
    void stoppedConsumersPauseBetweenTheirTurnsAndFreeTheirMemory() throws Exception {
        var offers = new AtomicInteger();
        engine.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public boolean canAccept(ServerConsumer consumer, MessageReference ref) {
                offers.incrementAndGet();
                return true;
            }
        });
        var memory = ConversionMemory.ofThisProcess();
        // Leaves room for one conversion.
        try (var others = memory.reserve(memory.bytesMax() - 1_000_000);
                var consumers = engine.core();
                var producer = engine.amqp()) {
            await().until(others::isHeld);
            consumers.stop();
            var session = consumers.createSession();
            session.createConsumer(session.createQueue(QUEUE));
            session.createConsumer(session.createQueue(QUEUE));
            var sending = producer.createSession();
            var start = System.nanoTime();

            send(sending, sending.createTextMessage("x".repeat(400_000)));

            await().during(Duration.ofMillis(500))
                    .until(() -> offers.get()
                            < 50 + Duration.ofNanos(System.nanoTime() - start).toMillis() / 2);
            consumers.start();
            await().until(() -> engine.server().locateQueue(QUEUE).getDeliveringCount() == 1);
        }
        try (var all = memory.reserve(memory.bytesMax())) {
            await().until(all::isHeld);
        }
    }

    /** Creates a message that declares a huge uncompressed size, in the format that a compressing client uses. */
    private static Message messageDeclaringHugeSize(Session session) throws JMSException {
        var message = session.createTextMessage("x".repeat(100));
        message.setBooleanProperty("_AMQ_LARGE_COMPRESSED", true);
        message.setLongProperty("_AMQ_LARGE_SIZE", Integer.MAX_VALUE - 8);
        return message;
    }

    private static void send(Session session, Message... messages) throws JMSException {
        try (var producer = session.createProducer(session.createQueue(QUEUE))) {
            for (var message : messages) {
                producer.send(message);
            }
        }
    }
}
