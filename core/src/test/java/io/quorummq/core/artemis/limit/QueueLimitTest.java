/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the limit on the number of queues, subscriptions and addresses. */
final class QueueLimitTest {
    private static final int MAX = 6;
    private static final String SETTING = "queues-max=" + MAX;

    @TempDir
    Path home;

    @Test
    void allQueueAndAddressCreationIsRejectedUntilOneIsDeleted() throws Exception {
        try (var engine = engine("", MAX);
                var clients = new ProtocolTestClients(engine)) {
            var topic = clients.session(Protocol.CORE).createTopic("news");
            clients.session(Protocol.CORE).createConsumer(topic);
            fill(engine);
            var topics = new TestTopics(engine);

            assertThatThrownBy(() -> topics.create("new")).hasMessageContaining(SETTING);
            assertThatThrownBy(() -> topics.subscribe("news", "s", "q0")).hasMessageContaining(SETTING);
            assertThatThrownBy(() -> topics.subscribeHttp("news", "s")).hasMessageContaining(SETTING);
            for (var protocol : List.of(Protocol.CORE, Protocol.AMQP)) {
                var session = clients.session(protocol);
                assertThatThrownBy(() -> clients.send(protocol, "new", "x")).hasMessageContaining(SETTING);
                assertThatThrownBy(() -> session.createConsumer(session.createQueue("new")))
                        .hasMessageContaining(SETTING);
                assertThatThrownBy(() -> session.createProducer(session.createTopic("new")))
                        .hasMessageContaining(SETTING);
                assertThatThrownBy(() -> session.createConsumer(topic)).hasMessageContaining(SETTING);
                assertThatThrownBy(session::createTemporaryQueue).hasMessageContaining(SETTING);
                assertThatThrownBy(session::createTemporaryTopic).hasMessageContaining(SETTING);
            }
            assertThatThrownBy(() -> engine.create("new", QueueAttributes.DEFAULT))
                    .cause()
                    .hasMessageContaining(SETTING)
                    .isInstanceOfSatisfying(
                            CmqException.class, e -> assertThat(e.error()).isEqualTo(CmqError.TOO_MANY_QUEUES));
            assertThatThrownBy(() -> engine.server().getActiveMQServerControl().createAddress("new", "ANYCAST"))
                    .hasMessageContaining(SETTING);
            assertThat(engine.used(ResourceLimit.QUEUES)).isEqualTo(MAX);

            TestEngine.now(engine.broker().delete(engine.find("q0")));
            clients.send(Protocol.AMQP, "new", "fits");
            assertThat(clients.receive(Protocol.CORE, "new")).isEqualTo("fits");
        }
    }

    @Test
    void storedDeclaredAndInternalQueuesAreExemptFromLimit() throws JMSException {
        var deadLetters = "<auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>"
                + "<max-delivery-attempts>1</max-delivery-attempts>";
        try (var engine = engine(deadLetters, MAX)) {
            fill(engine);
            engine.sendTo("q0", "stored", Duration.ZERO);
        }
        try (var engine = engine(deadLetters, 1)) {
            engine.restart(xml -> xml.replace(
                    "<addresses>",
                    "<addresses><address name=\"new\"><anycast><queue name=\"new\"/></anycast></address>"));
            assertThat(engine.used(ResourceLimit.QUEUES)).isEqualTo(MAX + 1);

            engine.sendTo("new", "delayed", Duration.ofDays(30));
            try (var clients = new ProtocolTestClients(engine)) {
                var session = clients.session(Protocol.CORE, Session.SESSION_TRANSACTED);
                assertThat(session.createConsumer(session.createQueue("q0")).receive(10_000))
                        .isNotNull();
                session.rollback();
                assertThat(clients.receive(Protocol.CORE, "DLQ::DLQ.q0")).isEqualTo("stored");
            }
        }
    }

    private TestEngine engine(String addressSettings, int max) {
        return TestEngine.with(
                home,
                addressSettings,
                EngineSettings.of(Map.of("queues-max", "" + max, "connection-queues-max", "100")));
    }

    private static void fill(TestEngine engine) {
        for (var i = 0; engine.used(ResourceLimit.QUEUES) < MAX; i++) {
            engine.create("q" + i, QueueAttributes.DEFAULT);
        }
    }
}
