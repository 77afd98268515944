/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ManagementClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.api.core.management.QueueControl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests Artemis' operations on scheduled messages, for delays that wait in memory and on disk. */
final class ScheduledMessageManagementTest {
    private static final long PATIENCE = 20_000;

    @TempDir
    Path home;

    @ParameterizedTest
    @CsvSource({
        "CORE, 100, false, 10",
        "AMQP, 100, true, 10",
        "CORE, 100, true, 10",
        "CORE, 7200, true, 10",
        "AMQP, 7200, false, 10",
        "AMQP, 7200, false, 300000",
        "CORE, 7200, false, 300000"
    })
    void selectedMessagesAreDeliveredEarly(Protocol protocol, int seconds, boolean isPaging, int size)
            throws Exception {
        try (var engine = TestEngine.with(home, isPaging ? TestEngine.PAGING : "");
                var clients = new ProtocolTestClients(engine)) {
            var session = clients.session(protocol);
            var queue = session.createQueue("later");
            var consumer = session.createConsumer(queue);
            send(session, queue, seconds, size, 4);
            var control = controlOf(engine, "later");
            await().until(() -> control.getScheduledCount() == 4);
            assertThat(control.getDurableMessageCount()).isEqualTo(4);
            assertThat(control.peekFirstScheduledMessageAsJSON()).contains("messageID");

            manage(clients, "later", "deliverScheduledMessages", "n = 2");
            assertThat(consumer.receive(PATIENCE).getIntProperty("n")).isEqualTo(2);
            // A commit adds a message to the queue before it updates the count of its bucket.
            await().until(() -> control.getScheduledCount() == 3);

            manage(clients, "later", "deliverScheduledMessage", control.listScheduledMessages()[0].get("messageID"));
            assertThat(consumer.receive(PATIENCE)).isNotNull();
            await().until(() -> control.getScheduledCount() == 2);

            manage(clients, "later", "deliverScheduledMessages", "");
            assertThat(consumer.receive(PATIENCE).getBody(String.class)).hasSize(size);
            assertThat(consumer.receive(PATIENCE)).isNotNull();
            await().until(() -> control.getMessageCount() == 0);
        }
    }

    @Test
    void otherSubscriptionsKeepTheDelayAcrossARestart() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            for (var name : List.of("early", "patient")) {
                engine.server()
                        .createQueue(
                                QueueConfiguration.of(name).setAddress("news").setRoutingType(RoutingType.MULTICAST));
            }
            try (var clients = new ProtocolTestClients(engine)) {
                var session = clients.session(Protocol.CORE);
                send(session, session.createTopic("news"), 7200, 10, 1);

                manage(clients, "early", "deliverScheduledMessages", "");
            }
            engine.restart();

            await().until(() -> controlOf(engine, "patient").getScheduledCount() == 1);
            assertThat(controlOf(engine, "early").getScheduledCount()).isZero();
            assertThat(controlOf(engine, "early").listMessages("")).hasSize(1);
            assertThat(controlOf(engine, "patient").listMessages("")).isEmpty();
        }
    }

    /** The core API can roll back before it acknowledges, and so does not say which messages the application has received. */
    @ParameterizedTest
    @ValueSource(ints = {100_000, 7_200_000})
    void rollbackOfTheCoreApiWaitsForTheRedeliveryDelay(int millis) throws Exception {
        try (var engine = TestEngine.with(home, "<redelivery-delay>" + millis + "</redelivery-delay>");
                var clients = new ProtocolTestClients(engine);
                var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + engine.port());
                var sessions = locator.createSessionFactory();
                var session = sessions.createSession(
                        TestEngine.CREDENTIAL.secretId(),
                        TestEngine.CREDENTIAL.secretKey(),
                        false,
                        true,
                        false,
                        false,
                        0)) {
            clients.send(Protocol.CORE, "work", "again");
            var consumer = session.createConsumer("work");
            session.start();
            assertThat(consumer.receive(PATIENCE)).isNotNull();

            session.rollback();

            await().until(() -> controlOf(engine, "work").getScheduledCount() == 1);
            manage(clients, "work", "deliverScheduledMessages", "");
            assertThat(consumer.receive(PATIENCE).getDeliveryCount()).isOne();
            consumer.close();
            assertThat(clients.receive(Protocol.CORE, "work")).isEqualTo("again");
        }
    }

    private static void send(Session session, Destination to, int seconds, int size, int count) throws JMSException {
        try (var producer = session.createProducer(to)) {
            producer.setDeliveryDelay(seconds * 1000L);
            for (var n = 0; n < count; n++) {
                var message = session.createTextMessage("x".repeat(size));
                message.setIntProperty("n", n);
                producer.send(message);
            }
        }
    }

    private static QueueControl controlOf(TestEngine engine, String queue) {
        return engine.server().getManagementService().getQueueControl(queue);
    }

    private static void manage(ProtocolTestClients clients, String queue, String operation, Object argument)
            throws Exception {
        new ManagementClient(clients, "queue." + queue).call(operation, argument);
    }
}
