/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a consumer that is created just as its queue is deleted is not left waiting on the deleted queue. */
final class LateConsumerTest {
    private static TestEngine engine;

    @BeforeAll
    static void start(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    @ParameterizedTest
    @CsvSource({"CORE, false", "CORE, true", "AMQP, false"})
    void consumerIsRejectedIfItsQueueIsDeletedAfterTheLookup(Protocol protocol, boolean isLastValue) throws Exception {
        var name = create(protocol + "-" + isLastValue, isLastValue);
        engine.server().registerBrokerPlugin(new ActiveMQServerConsumerPlugin() {
            @Override
            public void beforeCreateConsumer(
                    long id, QueueBinding binding, SimpleString filter, boolean browses, boolean supportsLarge) {
                if (binding.getUniqueName().equals(name)) {
                    call(() -> {
                        engine.server().destroyQueue(name, null, false, true);
                        return name;
                    });
                }
            }
        });

        try (var clients = new ProtocolTestClients(engine)) {
            var session = clients.session(protocol);

            assertThatThrownBy(() -> session.createConsumer(session.createQueue(name.toString())))
                    .isInstanceOf(JMSException.class)
                    .hasMessageContaining("does not exist");
        }
    }

    @Test
    void consumerIsClosedIfItArrivesAfterItsQueueWasFoundUnused() throws Exception {
        var name = create("unused", false);
        try (var connection = engine.amqp()) {
            var session = connection.createSession();
            var late = new CompletableFuture<MessageConsumer>();
            engine.server().registerBrokerPlugin(new ActiveMQServerQueuePlugin() {
                @Override
                public void beforeDestroyQueue(
                        Queue queue, SecurityAuth client, boolean ifUnused, boolean closes, boolean withAddress) {
                    if (queue.getName().equals(name)) {
                        late.complete(call(() -> session.createConsumer(session.createQueue("unused"))));
                    }
                }
            });

            engine.server().destroyQueue(name);

            var consumer = now(late);
            await().untilAsserted(() ->
                    assertThatThrownBy(consumer::getMessageSelector).isInstanceOf(JMSException.class));
        }
    }

    @Test
    void sharedSubscriptionStaysForAConsumerThatArrivesBeforeItsDeletion() throws Exception {
        try (var connection = engine.core()) {
            var session = connection.createSession();
            var topic = session.createTopic("news");
            var first = session.createSharedConsumer(topic, "readers");
            var deletions = engine.server().getTransientQueueExecutor();
            var released = new CompletableFuture<Void>();
            deletions.execute(released::join);

            MessageConsumer second;
            try {
                first.close();
                second = session.createSharedConsumer(topic, "readers");
            } finally {
                released.complete(null);
            }
            now(CompletableFuture.runAsync(() -> {}, deletions));

            assertThat(engine.server().isAddressBound("news")).isTrue();
            session.createProducer(topic).send(session.createMessage());
            assertThat(second.receive(20_000)).isNotNull();
            second.close();
            await().until(() -> !engine.server().isAddressBound("news"));
        }
    }

    private static SimpleString create(String name, boolean isLastValue) throws Exception {
        var queue = QueueConfiguration.of(name).setRoutingType(RoutingType.ANYCAST);
        return engine.server().createQueue(queue.setLastValue(isLastValue)).getName();
    }

    private static <T> T call(Callable<T> action) {
        try {
            return action.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
