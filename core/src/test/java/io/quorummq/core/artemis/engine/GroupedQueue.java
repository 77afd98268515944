/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueCounts;
import io.quorummq.core.queue.QueueRecord;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;

/**
 * A queue for tests of ordered groups. A message's body names its group: {@code a1} and {@code a2} belong to the group
 * {@code a}, and a body of only digits has no group.
 */
public final class GroupedQueue {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TestEngine engine;
    private final String name;
    private final boolean isPaged;
    private final Map<String, Delivery> received = new HashMap<>();

    public GroupedQueue(TestEngine engine, String name, boolean isPaged, QueueAttributes attributes) {
        this.engine = engine;
        this.name = name;
        this.isPaged = isPaged;
        engine.create(name, attributes);
    }

    public static QueueAttributes ordered(QueueAttributes attributes, boolean isOn) {
        return AttributeChanges.none()
                .with(QueueAttribute.ORDERED_GROUPS, isOn ? 1 : 0)
                .applyTo(attributes, Limits.DEFAULT);
    }

    public static String groupOf(String body) {
        return body.replaceAll("\\d+$", "");
    }

    public static ConditionFactory soon() {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(PATIENCE);
    }

    public String name() {
        return name;
    }

    public QueueRecord record() {
        return engine.find(name);
    }

    /** Returns the check of a new monitor for this queue. */
    public Supplier<Optional<String>> blockedGroupWarnings() {
        return new BlockedGroupMonitor(engine.server(), () -> List.of(gate()))::check;
    }

    public GateQueue gate() {
        return engine.gate(name);
    }

    public QueueCounts counts() {
        return engine.counts(name);
    }

    public void setOrdered(boolean isOn) {
        now(engine.broker().update(record(), ordered(record().attributes(), isOn)));
    }

    public void send(String... bodies) throws Exception {
        send(producer -> {}, bodies);
    }

    /** Sends the messages over JMS in one transaction. */
    public void send(ProtocolTestClients.ProducerCustomizer settings, String... bodies) throws Exception {
        if (isPaged) {
            gate().getPagingStore().startPaging();
        }
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue(name));
            settings.set(producer);
            for (var body : bodies) {
                send(session, producer, body);
            }
            session.commit();
        }
    }

    public static void send(Session session, MessageProducer producer, String body) throws JMSException {
        var message = session.createTextMessage(body);
        if (!groupOf(body).isEmpty()) {
            message.setStringProperty("JMSXGroupID", groupOf(body));
        }
        producer.send(message);
    }

    /** Leases the messages that are available now or become available within the wait time. */
    public List<String> receive(int max, Duration wait) {
        var deliveries = engine.receiveFrom(name, max, wait);
        deliveries.forEach(delivery -> received.put(delivery.body(), delivery));
        return deliveries.stream().map(Delivery::body).toList();
    }

    /** Leases the given messages and checks that no other message is available. */
    public void expect(String... bodies) {
        var all = new ArrayList<String>();
        while (all.size() < bodies.length) {
            var batch = receive(16, PATIENCE);
            assertThat(batch).as("the messages after %s", all).isNotEmpty();
            all.addAll(batch);
        }
        all.addAll(receive(16, Duration.ofMillis(20)));
        assertThat(all).containsExactly(bodies);
    }

    public void expectHeldBack(long count) {
        soon().untilAsserted(() -> assertThat(counts().heldBack()).isEqualTo(count));
    }

    public Delivery delivery(String body) {
        assertThat(received).containsKey(body);
        return received.get(body);
    }

    public void delete(String... bodies) {
        var handles = Arrays.stream(bodies).map(body -> delivery(body).handle()).toList();
        assertThat(now(engine.broker().deleteLeased(record(), handles))).isEmpty();
    }

    public void release(String body, Duration delay) {
        assertThat(now(engine.broker()
                        .leases(record())
                        .release(List.of(delivery(body).handle()), delay)))
                .isEmpty();
    }

    /** Leases and deletes the messages one after another, and checks that each is the only one available. */
    public void expectOneByOne(String... bodies) {
        for (var body : bodies) {
            assertThat(receive(16, PATIENCE)).containsExactly(body);
            delete(body);
        }
    }
}
