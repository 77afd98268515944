/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.core.client.impl.ClientSessionInternal;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.impl.ChannelImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ReattachSessionMessage;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that only intended deletions take effect, although Artemis' JMS client requests the deletion of
 * {@code TOPIC::QUEUE} whenever its consumer is closed.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public class QualifiedConsumerTest {
    private static final long PATIENCE_MILLIS = 30_000;

    private TestEngine engine;
    private Connection connection;

    @BeforeAll
    void start(@TempDir Path home) throws JMSException {
        engine = TestEngine.inMemory(home);
        connection = engine.core();
    }

    @AfterAll
    void stop() throws JMSException {
        connection.close();
        engine.close();
    }

    @Test
    void closingTheConsumerKeepsTheSubscriptionAndItsMessages() throws JMSException {
        var session = subscribe("kept");
        var topic = session.createTopic("news");
        var producer = session.createProducer(topic);
        producer.send(session.createTextMessage("first"));
        producer.send(session.createTextMessage("second"));

        try (var consumer = session.createConsumer(session.createTopic("news::kept"))) {
            assertThat(consumer.receive(PATIENCE_MILLIS).getBody(String.class)).isEqualTo("first");
        }

        assertThat(queue("kept")).isNotNull();
        try (var subscriber = session.createSharedDurableConsumer(topic, "kept")) {
            assertThat(subscriber.receive(PATIENCE_MILLIS).getBody(String.class))
                    .isEqualTo("second");
        }
    }

    @Test
    void closingTheConnectionKeepsTheSubscription() throws JMSException {
        subscribe("survivor");

        try (var other = engine.core()) {
            var session = other.createSession();
            session.createConsumer(session.createTopic("news::survivor"));
            session.createConsumer(session.createTopic("news::survivor"));
        }

        assertThat(queue("survivor")).isNotNull();
    }

    /** Sends what version 2.55 of the client sends if it reconnects while it closes a consumer. */
    @Test
    void deletionThatFollowsAReconnectNeedsAQuery() throws Exception {
        subscribe("interrupted");

        try (var restored = engine.core()) {
            var session = (ActiveMQSession) restored.createSession();
            var core = (ClientSessionInternal) session.getCoreSession();
            ((CoreRemotingConnection) core.getConnection())
                    .getChannel(ChannelImpl.CHANNEL_ID.SESSION.id, -1)
                    .sendBlocking(new ReattachSessionMessage("previous", 0), PacketImpl.REATTACH_SESSION_RESP);

            assertThatThrownBy(() -> core.deleteQueue("interrupted")).hasMessageContaining("repeat the call");
            assertThat(queue("interrupted")).isNotNull();

            session.unsubscribe("interrupted");
            assertThat(queue("interrupted")).isNull();
        }
    }

    @Test
    void unsubscribingRightAfterwardsDeletesTheSubscription() throws JMSException {
        var session = subscribe("ended");
        session.createConsumer(session.createTopic("news::ended")).close();

        session.unsubscribe("ended");

        assertThat(queue("ended")).isNull();
    }

    @Test
    void changingTheSelectorReplacesADurableSubscription() throws JMSException {
        try (var named = engine.core("client")) {
            var session = named.createSession();
            var topic = session.createTopic("news");
            session.createDurableConsumer(topic, "changed", "a = 1", false).close();

            session.createDurableConsumer(topic, "changed", "a = 2", false).close();
        }

        assertThat(queue("client.changed").getFilter().getFilterString().toString())
                .isEqualTo("a = 2");
    }

    @Test
    void coreApiCanDeleteQueueRightAfterClosingItsConsumer() throws Exception {
        subscribe("deleted");
        var user = TestEngine.CREDENTIAL;

        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + engine.port());
                var factory = locator.createSessionFactory();
                var session = factory.createSession(user.secretId(), user.secretKey(), false, true, true, false, 0)) {
            session.createConsumer("deleted").close();
            session.deleteQueue("deleted");
        }

        assertThat(queue("deleted")).isNull();
    }

    private Session subscribe(String name) throws JMSException {
        var session = connection.createSession();
        session.createSharedDurableConsumer(session.createTopic("news"), name).close();
        return session;
    }

    private Queue queue(String name) {
        return engine.server().locateQueue(name);
    }
}
