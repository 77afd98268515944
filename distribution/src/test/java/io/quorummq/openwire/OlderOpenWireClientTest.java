/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.TextMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests version 9 of OpenWire, which ActiveMQ Classic 5.8 uses. Its consumers do not send the client ID. */
final class OlderOpenWireClientTest {
    private static final long PATIENCE = 10_000;

    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    @Test
    void clientsWithTheSameSubscriptionNameEachGetEveryMessage() throws Exception {
        try (var first = connect("older-first");
                var second = connect("older-second")) {
            subscribe(first, "older-prices", "same").close();
            subscribe(second, "older-prices", "same").close();

            publish(first, "older-prices", "price");

            for (var client : new Connection[] {first, second}) {
                try (var subscriber = subscribe(client, "older-prices", "same")) {
                    assertThat(next(subscriber)).isEqualTo("price");
                }
                client.createSession().unsubscribe("same");
            }
        }
    }

    @Test
    void noLocalSubscriberMissesOnlyItsOwnMessages() throws Exception {
        try (var own = connect("older-own");
                var other = connect("older-other")) {
            var session = own.createSession();
            var subscriber = session.createConsumer(session.createTopic("older-chat"), null, true);

            publish(own, "older-chat", "own");
            publish(other, "older-chat", "other");

            assertThat(next(subscriber)).isEqualTo("other");
        }
    }

    @Test
    void subscriptionThatWasStoredWithoutClientIdKeepsItsMessages() throws Exception {
        try (var core = NODE.core();
                var client = connect("older-upgraded");
                var other = connect("older-unrelated")) {
            // This queue has the name that earlier releases gave to the subscription.
            var session = core.createSession();
            session.createSharedDurableConsumer(session.createTopic("older.stored.#"), "older.kept")
                    .close();
            publish(client, "older.stored.news", "before the upgrade");

            subscribe(other, "older-elsewhere", "older.kept").close();

            assertThat(next(subscribe(client, "older.stored.>", "older.kept"))).isEqualTo("before the upgrade");
        }
    }

    @Test
    void subscriptionWithoutClientIdBelongsToTheFirstClientThatResumesIt() throws Exception {
        try (var core = NODE.core();
                var first = connect("older-claimant");
                var second = connect("older-latecomer")) {
            var session = core.createSession();
            session.createSharedDurableConsumer(session.createTopic("older-rates"), "older-shared")
                    .close();
            subscribe(first, "older-rates", "older-shared").close();
            subscribe(second, "older-rates", "older-shared").close();

            publish(first, "older-rates", "rate");

            for (var client : new Connection[] {second, first}) {
                try (var subscriber = subscribe(client, "older-rates", "older-shared")) {
                    assertThat(next(subscriber)).isEqualTo("rate");
                }
            }
        }
    }

    private static Connection connect(String clientId) throws JMSException {
        var login = SharedOpenWireNode.CREDENTIAL;
        var connection = ClassicClient.at("tcp://127.0.0.1:" + NODE.port() + "?wireFormat.version=9")
                .createConnection(login.secretId(), login.secretKey());
        connection.setClientID(clientId);
        connection.start();
        return connection;
    }

    private static MessageConsumer subscribe(Connection client, String topic, String name) throws JMSException {
        var session = client.createSession();
        return session.createDurableSubscriber(session.createTopic(topic), name);
    }

    private static void publish(Connection client, String topic, String text) throws JMSException {
        try (var session = client.createSession()) {
            session.createProducer(session.createTopic(topic)).send(session.createTextMessage(text));
        }
    }

    private static String next(MessageConsumer consumer) throws JMSException {
        var message = consumer.receive(PATIENCE);
        assertThat(message).isNotNull();
        return ((TextMessage) message).getText();
    }
}
