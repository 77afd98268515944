/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a listener never counts as storage, in the ways that are not a cell of {@link RoutingTableTest}. */
@Tag("slow")
final class ListenerRulesTest {
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private static TestEngine engine;
    private static RoutingClients broker;

    private final String source = "source" + NUMBERS.incrementAndGet();
    private final String target = source + "-target";
    private final String dead = source + "-dead";
    private final String other = source + "-other";

    @BeforeAll
    static void start(@TempDir Path home) throws JMSException {
        engine = TestEngine.withBrokerXml(home, RoutingClients::brokerXml);
        broker = new RoutingClients(engine);
    }

    @AfterAll
    static void stop() throws JMSException {
        broker.close();
        engine.close();
    }

    @BeforeEach
    void createDeadLetterQueue() throws Exception {
        broker.create(dead);
        List.of(source, target, dead).forEach(address -> broker.deadLettersOf(address, dead));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, false"})
    void subscriberOfTheDeadLetterAddressDoesNotStoreForItsQueue(boolean hasQueue, boolean isDurable) throws Exception {
        broker.deadLettersOf(source, target);
        if (hasQueue) {
            broker.create(target, queue -> queue.setEnabled(false));
        }
        subscribeToTarget(isDurable);
        broker.send(source);

        broker.rollBack(source);

        assertThat(RoutingClients.receive(broker.core, source)).isEqualTo("body");
        assertThat(broker.count(other)).isZero();
    }

    @Test
    void subscriberOfADivertedCopyDoesNotStoreADeadLetter() throws Exception {
        subscribeToTarget(false);
        broker.divert(dead, target, false);
        enableDeadLetters(false);
        broker.send(source);

        broker.rollBack(source);
        assertEachHasOne(source);
        enableDeadLetters(true);
        broker.rollBack(source);

        assertEachHasOne(dead, other);
    }

    @Test
    void undeliverableMessageGetsADeadLetterQueueThoughAListenerMatches() throws Exception {
        broker.create(source);
        broker.divert(source, target, true);
        broker.deadLettersOf(target, other + ".dead");
        broker.subscribe(other, other + ".#");

        broker.send(source);

        assertEachHasOne(other + ".dead");
    }

    @Test
    void listenerDoesNotKeepASendFromCreatingItsQueue() throws Exception {
        broker.server().addAddressInfo(new AddressInfo(SimpleString.of(source), RoutingType.ANYCAST));
        broker.subscribe(other, source + ".#");

        broker.send(source, message -> message.setRoutingType(RoutingType.ANYCAST));

        assertEachHasOne(source);
    }

    @Test
    void expiredMessageReachesTheListenerOfATopic() throws Exception {
        broker.create(source);
        subscribeToTarget(false);
        broker.sendExpired(source, target);

        broker.scanForExpired(source);

        assertEachHasOne(other);
        assertThat(broker.count(source) + broker.count(dead)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void retriedDeadLetterReturnsToItsWildcardSubscription(String protocol) throws Exception {
        broker.deadLettersOf(source + ".#", dead);
        broker.subscribe(other, source + ".#");
        try (var session = (protocol.equals("core") ? broker.core : broker.amqp).createSession()) {
            session.createProducer(session.createTopic(source + ".eu")).send(session.createTextMessage("news"));
        }
        broker.rollBack(other);
        broker.awaitFirst(dead);

        assertThat(broker.control(dead).retryMessages()).isOne();

        assertEachHasOne(other);
    }

    private void subscribeToTarget(boolean isDurable) throws Exception {
        broker.create(
                other,
                queue -> queue.setAddress(target)
                        .setRoutingType(RoutingType.MULTICAST)
                        .setDurable(isDurable));
    }

    private void enableDeadLetters(boolean isEnabled) throws Exception {
        broker.update(dead, queue -> queue.setEnabled(isEnabled));
    }

    private static void assertEachHasOne(String... queues) {
        List.of(queues).forEach(queue -> broker.awaitCount(queue, 1));
    }
}
