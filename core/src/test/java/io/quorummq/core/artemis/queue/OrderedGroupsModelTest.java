/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.GroupedQueue.groupOf;
import static io.quorummq.core.artemis.engine.GroupedQueue.ordered;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.GroupedQueue;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets CMQ, Core and AMQP consumers compete for ordered groups in random steps, on a queue that starts to page and
 * across restarts. Every delivery must be the oldest unconsumed message of a group that no consumer holds.
 */
@Tag("slow")
@LongGroup.Seeds
final class OrderedGroupsModelTest {
    private static final String SETTINGS = """
            <max-size-messages>15</max-size-messages>
            <page-size-bytes>10000</page-size-bytes>
            <max-read-page-messages>20</max-read-page-messages>
            <max-delivery-attempts>-1</max-delivery-attempts>""";
    private static final String GROUPS = "aaabbcdefgh";
    private static final int ROUNDS = Integer.getInteger("quorummq.test.rounds", 3);
    private static final int STEPS = 120;

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);
    private final SettableClock clock = SettableClock.stopped();
    private final Map<String, Queue<String>> unconsumed = new HashMap<>();
    private final Set<String> held = new HashSet<>();
    private final List<String> leased = new ArrayList<>();
    private GroupedQueue queue;
    private int sent;

    @Test
    void groupsStayInOrderAndExclusive(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, SETTINGS, EngineSettings.DEFAULT, clock)) {
            queue = new GroupedQueue(engine, "orders", false, ordered(QueueAttributes.DEFAULT, true));
            send(40);
            assertThat(queue.counts().paged()).isPositive();
            for (var round = 0; round < ROUNDS; round++) {
                if (round > 0) {
                    engine.restart();
                }
                try (var core = new JmsConsumer(engine.core());
                        var amqp = new JmsConsumer(engine.amqp())) {
                    for (var step = 0; step < STEPS; step++) {
                        step(random.nextBoolean() ? core : amqp);
                    }
                }
            }
            drain();
        }
    }

    private void step(JmsConsumer jms) throws Exception {
        switch (random.nextInt(20)) {
            case 0 -> send(1 + random.nextInt(12));
            case 1 -> expireLeases();
            case 2 -> jms.rollBack();
            case 3, 4, 5 -> jms.commit();
            case 6, 7, 8, 9, 10 -> jms.receive();
            case 11, 12, 13, 14 -> lease(Duration.ofMillis(2));
            case 15 -> releaseOne();
            default -> deleteOne();
        }
    }

    private void send(int count) throws Exception {
        var bodies = new String[count];
        for (var i = 0; i < count; i++) {
            var group = String.valueOf(GROUPS.charAt(random.nextInt(GROUPS.length())));
            sent++;
            bodies[i] = group + sent;
            unconsumed.computeIfAbsent(group, first -> new ArrayDeque<>()).add(bodies[i]);
        }
        var priority = random.nextInt(10);
        queue.send(producer -> producer.setPriority(priority), bodies);
    }

    private void lease(Duration wait) {
        for (var body : queue.receive(1 + random.nextInt(4), wait)) {
            delivered(body);
            leased.add(body);
        }
    }

    private void deleteOne() {
        if (!leased.isEmpty()) {
            var body = leased.remove(random.nextInt(leased.size()));
            queue.delete(body);
            consumed(body);
        }
    }

    private void releaseOne() {
        if (!leased.isEmpty()) {
            var body = leased.remove(random.nextInt(leased.size()));
            queue.release(body, Duration.ZERO);
            held.remove(body);
        }
    }

    private void expireLeases() {
        leased.forEach(held::remove);
        leased.clear();
        clock.advance(QueueAttributes.DEFAULT.visibilityTimeout());
        var gate = queue.gate();
        gate.getExecutor().execute(() -> gate.due().releaseUntil(clock.millis()));
    }

    private void drain() {
        while (unconsumed.values().stream().anyMatch(group -> !group.isEmpty())) {
            if (leased.isEmpty()) {
                lease(Duration.ofSeconds(15));
                assertThat(leased).as("seed %d: one of %s", seed, unconsumed).isNotEmpty();
            }
            deleteOne();
        }
        GroupedQueue.soon().until(() -> queue.gate().groups().groupCount() == 0);
    }

    private void delivered(String body) {
        assertThat(body)
                .as("seed %d: the next message of its group", seed)
                .isEqualTo(unconsumed.get(groupOf(body)).peek());
        assertThat(held.add(body)).as("seed %d: %s has one holder", seed, body).isTrue();
    }

    private void consumed(String body) {
        held.remove(body);
        unconsumed.get(groupOf(body)).remove(body);
    }

    /** A consumer in a transacted session, which prefetches while the test performs other steps. */
    private final class JmsConsumer implements AutoCloseable {
        private final Connection connection;
        private final Session session;
        private final MessageConsumer consumer;
        private final List<String> received = new ArrayList<>();

        JmsConsumer(Connection connection) throws JMSException {
            this.connection = connection;
            this.session = connection.createSession(Session.SESSION_TRANSACTED);
            this.consumer = session.createConsumer(session.createQueue(queue.name()));
        }

        void receive() throws JMSException {
            var message = consumer.receive(2);
            if (message != null) {
                var body = message.getBody(String.class);
                delivered(body);
                received.add(body);
            }
        }

        void commit() throws JMSException {
            session.commit();
            received.forEach(OrderedGroupsModelTest.this::consumed);
            received.clear();
        }

        void rollBack() throws JMSException {
            session.rollback();
            received.forEach(held::remove);
            received.clear();
        }

        @Override
        public void close() throws JMSException {
            connection.close();
            received.forEach(held::remove);
        }
    }
}
