/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.NonCmqQueue;
import io.quorummq.core.queue.QueueAttribute;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a name refers to the same object for every protocol and operation. */
class QueueNameResolverTest {
    /** The operations that require the exact queue name, keyed by their HTTP action name. */
    private static final Map<String, Function<CmqQueue, Object>> CHANGES = Map.of(
            "ClearQueue",
            queue -> TestEngine.now(queue.clear()),
            "SetQueueAttributes",
            queue -> TestEngine.now(queue.set(AttributeChanges.none().with(QueueAttribute.VISIBILITY_TIMEOUT, 5))),
            "UnbindDeadLetterQueue",
            queue -> TestEngine.now(queue.unbindDeadLetterQueue()));

    private TestEngine engine;
    private CmqQueueService queues;
    private ProtocolTestClients clients;

    @BeforeEach
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        queues = new CmqQueueService(() -> Optional.of(engine.broker()), Limits.DEFAULT);
        clients = new ProtocolTestClients(engine);
    }

    @AfterEach
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    private CmqQueue create(String name) {
        return TestEngine.now(queues.create(new QueueName(name), AttributeChanges.none()));
    }

    @Test
    void declaredMulticastQueueDoesNotInheritTheRetentionOfAnAutoDeletedNamesake() throws Exception {
        TestEngine.now(queues.create(TestEngine.ORDERS, AttributeChanges.none().with(QueueAttribute.RETENTION, 60)));
        var plain = engine.server().locateQueue("orders");
        plain.setSwept(true);
        engine.server().destroyQueue(plain.getName(), null, true, false, false);

        engine.server()
                .createQueue(QueueConfiguration.of("orders")
                        .setRoutingType(RoutingType.MULTICAST)
                        .setAutoCreateAddress(true)
                        .setConfigurationManaged(true));

        assertThat(queues.get(TestEngine.ORDERS).queue().attributes().maxAge()).isEmpty();
    }

    @Test
    void deleteAndUpdateRequireExactName() throws Exception {
        create("Ord");
        clients.send(Protocol.CORE, "ord", "of JMS");
        TestEngine.now(queues.delete(new QueueName("Ord")));

        assertRejected(
                () -> TestEngine.now(queues.delete(new QueueName("Ord"))), CmqError.QUEUE_EXISTS, "which is ord");
        CHANGES.forEach((action, change) -> assertRejected(
                () -> change.apply(queues.getExact(new QueueName("Ord"))), CmqError.QUEUE_EXISTS, "which is ord"));

        assertThat(engine.find("ord").governed()).isFalse();
        assertThat(clients.receive(Protocol.AMQP, "ord")).isEqualTo("of JMS");
    }

    @Test
    void aQueueOfCreateQueueIsChangedInAnyLetterCaseWhileItsNameIsUnambiguous() throws Exception {
        var other = new QueueName("ORD");
        create("Ord");
        engine.sendTo("Ord", "cleared", Duration.ZERO);
        restart();

        setVisibilityTimeout(other);
        TestEngine.now(queues.getExact(other).clear());
        assertThat(engine.find("Ord").attributes().visibilityTimeout()).hasSeconds(5);
        assertThat(engine.receiveFrom("Ord", 1, Duration.ZERO)).isEmpty();

        TestEngine.now(queues.delete(other));
        assertThat(engine.broker().find(other)).isEmpty();
    }

    @Test
    void repeatedRequestsForADeletedQueueNeverHitOneThatDiffersOnlyInCase() throws Exception {
        var twin = new QueueName("ORD");
        create("ord");
        engine.sendTo("ord", "kept", Duration.ZERO);
        clients.send(Protocol.CORE, "ORD", "of JMS");
        assertExactNameRequired(new QueueName("Ord"), "ord");

        TestEngine.now(queues.delete(twin));

        assertExactNameRequired(twin, "ord");
        restart();
        assertExactNameRequired(twin, "ord");
        assertThat(engine.take("ord", 1)).containsExactly("kept");

        TestEngine.now(queues.delete(new QueueName("ord")));
        create("ord");
        assertThat(queues.getExact(twin).queue().name().value()).isEqualTo("ord");
    }

    private void assertExactNameRequired(QueueName given, String exact) {
        var text = "which is " + exact;
        assertRejected(() -> TestEngine.now(queues.delete(given)), CmqError.QUEUE_EXISTS, text);
        CHANGES.forEach((action, change) ->
                assertRejected(() -> change.apply(queues.getExact(given)), CmqError.QUEUE_EXISTS, text));
    }

    private void restart() throws Exception {
        clients.close();
        engine.restart();
        clients = new ProtocolTestClients(engine);
    }

    @Test
    void aQueueOfJmsOrBrokerXmlNeedsItsExactNameEvenWithAttributes() throws Exception {
        clients.send(Protocol.AMQP, "ord", "of JMS");

        for (var name : List.of("ord", "DLQ")) {
            setVisibilityTimeout(new QueueName(name));
        }

        assertRejected(() -> queues.getExact(new QueueName("Ord")), CmqError.QUEUE_EXISTS, "which is ord");
        assertRejected(() -> queues.getExact(new QueueName("dlq")), CmqError.QUEUE_EXISTS, "which is DLQ");
    }

    private void setVisibilityTimeout(QueueName name) {
        TestEngine.now(queues.getExact(name).set(AttributeChanges.none().with(QueueAttribute.VISIBILITY_TIMEOUT, 5)));
    }

    private static void assertRejected(ThrowingCallable call, CmqError error, String text) {
        assertThatThrownBy(call)
                .extracting(thrown -> thrown instanceof CompletionException ? thrown.getCause() : thrown)
                .isInstanceOfSatisfying(CmqException.class, refusal -> {
                    assertThat(refusal.error()).isEqualTo(error);
                    assertThat(refusal).hasMessageContaining(text);
                });
    }

    @Test
    void aliasKeepsItsQueueWhenJmsCreatesQueueWithSameSpelling() throws Exception {
        create("pay");
        var pay = new QueueName("Pay");
        TestEngine.now(queues.get(pay).send(List.of(new NewMessage("first", Duration.ZERO))));
        var leased = TestEngine.now(queues.get(pay).receive(1, Duration.ZERO)).get(0);

        assertThat(clients.isEmpty(Protocol.CORE, "Pay")).isTrue();
        clients.send(Protocol.CORE, "Pay", "of JMS");
        TestEngine.now(queues.get(pay).send(List.of(new NewMessage("second", Duration.ZERO))));
        assertThat(TestEngine.now(queues.get(pay).delete(List.of(leased.handle()))))
                .isEmpty();
        clients.close();
        engine.restart();
        clients = new ProtocolTestClients(engine);
        TestEngine.now(queues.get(pay).send(List.of(new NewMessage("third", Duration.ZERO))));

        assertThat(engine.take("pay", 2)).containsExactly("second", "third");
        assertThat(queues.getToShow(pay).counts().active()).isEqualTo(1);
        assertThat(clients.receive(Protocol.CORE, "Pay")).isEqualTo("of JMS");
        TestEngine.now(queues.delete(new QueueName("pay")));
        assertThat(queues.get(pay).queue().name()).isEqualTo(pay);
    }

    /** The other kinds of object that can have a name, each with its description in the error message. */
    enum ConflictingObject {
        SUBSCRIPTION("a subscription of topic news") {
            @Override
            void make(Session session, String name) throws JMSException {
                session.createSharedDurableConsumer(session.createTopic("news"), name)
                        .close();
            }
        },
        LAST_VALUE("a last-value queue") {
            @Override
            void make(Session session, String name) throws JMSException {
                session.createProducer(session.createQueue(name + "?last-value=true"))
                        .close();
            }
        };

        private final String text;

        ConflictingObject(String text) {
            this.text = text;
        }

        abstract void make(Session session, String name) throws JMSException;
    }

    @ParameterizedTest
    @EnumSource
    void everyCallReportsConflictingObject(ConflictingObject other) throws Exception {
        try (var session = clients.session(Protocol.CORE)) {
            other.make(session, "X");
        }
        var x = new QueueName("X");

        assertRejected(() -> create("X"), CmqError.QUEUE_EXISTS, other.text);
        assertRejected(() -> queues.get(x), CmqError.QUEUE_EXISTS, other.text);
        assertRejected(() -> queues.getToShow(x), CmqError.QUEUE_EXISTS, other.text);
        assertRejected(() -> queues.getExact(x), CmqError.QUEUE_EXISTS, other.text);
        assertRejected(() -> TestEngine.now(queues.delete(x)), CmqError.QUEUE_EXISTS, other.text);
        assertThat(engine.broker().otherQueues()).extracting(NonCmqQueue::name).containsExactly("X");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void queueConsumerCannotConsumeSubscriptionWithSameName(Protocol protocol) throws Exception {
        try (var session = clients.session(Protocol.CORE)) {
            var news = session.createTopic("news");
            session.createSharedDurableConsumer(news, "X").close();
            session.createProducer(news).send(session.createTextMessage("for the subscriber"));

            assertThatThrownBy(() -> clients.isEmpty(protocol, "X")).isInstanceOf(JMSException.class);
            assertThatThrownBy(() -> clients.send(protocol, "X", "for the queue"))
                    .isInstanceOf(JMSException.class);

            var subscription = session.createSharedDurableConsumer(news, "X");
            assertThat(((TextMessage) subscription.receive(10_000)).getText()).isEqualTo("for the subscriber");
            assertThat(subscription.receiveNoWait()).isNull();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void sendIsRejectedWhenQueueCannotBeCreated(Protocol protocol) throws Exception {
        try (var session = clients.session(Protocol.CORE)) {
            session.createConsumer(session.createQueue("elsewhere::X")).close();
        }

        assertThatThrownBy(() -> clients.send(protocol, "X", "for nobody"))
                .isInstanceOf(JMSException.class)
                .hasMessageContaining("a queue of address elsewhere");
    }

    @Test
    void subscriberCannotConsumeQueueWithSameName() throws Exception {
        clients.send(Protocol.CORE, "ord", "of JMS");

        try (var session = clients.session(Protocol.CORE)) {
            assertThatThrownBy(() -> session.createSharedDurableConsumer(session.createTopic("news"), "ord"))
                    .isInstanceOf(JMSException.class);
        }

        assertThat(clients.receive(Protocol.AMQP, "ord")).isEqualTo("of JMS");
    }

    @Test
    void unsubscribeDoesNotDeleteQueueWithSameName() throws Exception {
        clients.send(Protocol.CORE, "ord", "of JMS");

        try (var session = clients.session(Protocol.CORE)) {
            assertThatThrownBy(() -> session.unsubscribe("ord"))
                    .isInstanceOf(JMSException.class)
                    .hasMessageContaining("ord is a queue, not a subscription");
        }

        assertThat(clients.receive(Protocol.AMQP, "ord")).isEqualTo("of JMS");
    }
}
