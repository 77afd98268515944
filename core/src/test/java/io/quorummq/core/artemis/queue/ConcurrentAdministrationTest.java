/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static java.util.Map.entry;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.GroupedQueue;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.QueueManagement;
import io.quorummq.core.management.Search;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.testing.DeadlockCheck;
import io.quorummq.testing.TestSeed;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.management.QueueControl;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every administrative operation against every way in which a message leaves a queue, each on its own thread. The engine's
 * check of the lock order fails the test even if the threads have happened not to deadlock.
 */
@Tag("slow")
final class ConcurrentAdministrationTest {
    private static final List<String> QUEUES = List.of("plain", "values", "paged", "pagedValues");
    private static final int ROUNDS = Integer.getInteger("quorummq.test.administration.rounds", 2);
    private static final int REJECTED = 2;
    private static final int MODIFIED_FAILED = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final String SETTINGS = """
            <max-delivery-attempts>1</max-delivery-attempts>
            <management-browse-page-size>100000</management-browse-page-size>
            <auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>
            <auto-create-expiry-resources>true</auto-create-expiry-resources>
            </address-setting>
            <address-setting match="paged">%1$s</address-setting>
            <address-setting match="pagedValues">%1$s
            """.formatted(TestEngine.PAGING);

    private final AtomicInteger numbers = new AtomicInteger();

    /** The operations that have not yet succeeded often enough on every queue, with the last reason. */
    private final Map<String, String> unfinished = new ConcurrentHashMap<>();

    /** Completes if a connection fails or a thread ends with an error. */
    private final CompletableFuture<Void> breakdown = new CompletableFuture<>();

    /** Opening and closing a session locks the connection, so senders would wait in line while a purge takes their messages. */
    private final Map<Thread, Session> sendSessions = new ConcurrentHashMap<>();

    private volatile boolean isOver;
    private TestEngine engine;
    private ActiveMQServer server;
    private Connection core;
    private Connection amqp;

    private interface Operation {
        /** Returns whether the operation has had its effect. Another one may have taken its message, or deleted its target. */
        boolean run(String queue) throws Exception;
    }

    private interface Action<T> {
        void run(T subject) throws Exception;
    }

    @Test
    void noOperationInvertsTheLockOrder(@TempDir Path home) throws Exception {
        var random = new Random(TestSeed.get());
        engine = TestEngine.with(home, SETTINGS);
        server = engine.server();
        core = engine.core();
        amqp = engine.amqp();
        core.setExceptionListener(breakdown::completeExceptionally);
        amqp.setExceptionListener(breakdown::completeExceptionally);
        for (var queue : QUEUES) {
            server.createQueue(configuration(queue));
        }
        engine.create("subscriber", QueueAttributes.DEFAULT);
        new TestTopics(engine).create("events");
        new TestTopics(engine).subscribe("events", "all", "subscriber");
        server.deployDivert(
                divert("notify", "activemq.notifications").setFilterString("_AMQ_NotifType = 'CONSUMER_CLOSED'"));

        var threads = new ArrayList<Thread>();
        for (var operations : List.of(departuresByConsumers(), departuresByOperators(), administration())) {
            operations.forEach((name, operation) -> {
                var queues = new ArrayList<>(QUEUES);
                Collections.shuffle(queues, random);
                unfinished.put(name, "not finished");
                var thread = new Thread(() -> repeat(name, operation, queues), name);
                thread.setUncaughtExceptionHandler((ended, error) -> breakdown.completeExceptionally(error));
                threads.add(thread);
            });
        }
        try {
            threads.forEach(Thread::start);
            await().atMost(PATIENCE).failFast(this::verifyRunning).until(unfinished::isEmpty);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(unfinished.toString(), e);
        } finally {
            isOver = true;
        }
        await().atMost(PATIENCE)
                .failFast(this::verifyRunning)
                .until(() -> threads.stream().noneMatch(Thread::isAlive));

        // Not in a finally block, because nothing closes after a deadlock.
        core.close();
        amqp.close();
        engine.close();
    }

    private void verifyRunning() {
        DeadlockCheck.verify();
        breakdown.getNow(null);
    }

    /** Goes on after its own rounds, until all operations have finished theirs. */
    private void repeat(String name, Operation operation, List<String> queues) {
        var started = System.nanoTime();
        for (var turn = 0; !isOver; ) {
            var queue = queues.get(turn % queues.size());
            var isFinished = turn >= ROUNDS * queues.size();
            var outcome = "no effect";
            try {
                outcome = operation.run(queue) ? "" : outcome;
            } catch (Exception e) {
                outcome = e.toString();
            }
            turn += outcome.isEmpty() || isFinished ? 1 : 0;
            if (turn < ROUNDS * queues.size()) {
                unfinished.put(name, "turn " + turn + " on " + queue + ": " + outcome);
            } else {
                unfinished.remove(name);
                // Leaves ever more messages and processor time to the operations that are behind.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100) + (System.nanoTime() - started) / 50);
            }
        }
    }

    private Map<String, Operation> departuresByConsumers() {
        return Map.of(
                "acknowledge", queue -> consume(core, queue, Session.CLIENT_ACKNOWLEDGE, Message::acknowledge),
                "fail", queue -> settle(queue, MODIFIED_FAILED),
                "reject", queue -> settle(queue, REJECTED),
                "close", queue -> consume(core, queue, Session.CLIENT_ACKNOWLEDGE, message -> {}),
                "roll back", queue -> consume(core, queue, Session.SESSION_TRANSACTED, message -> {}),
                "roll back over AMQP", queue -> consume(amqp, queue, Session.SESSION_TRANSACTED, message -> {}),
                "expire on delivery",
                        queue -> {
                            var before = control(queue).getMessagesExpired();
                            try (var session = amqp.createSession()) {
                                session.createConsumer(session.createQueue(queue), "kind = 'expiring'");
                                send(queue, "expiring", 1);
                            }
                            return control(queue).getMessagesExpired() > before;
                        },
                "fail in a queue that is being deleted", queue -> failUntilDeleted(),
                "let a lease end",
                        queue -> {
                            send(queue, "leased", 0);
                            return isLastValue(queue)
                                    || !now(engine.broker()
                                                    .receive(
                                                            engine.find(queue),
                                                            4,
                                                            Duration.ofMillis(100),
                                                            Duration.ofMillis(1)))
                                            .isEmpty();
                        });
    }

    private Map<String, Operation> departuresByOperators() {
        return Map.ofEntries(
                entry("expiry scan", always(queue -> {
                    send(queue, "scanned", 1);
                    server.locateQueue(queue).expireReferences();
                })),
                byFilter("expireMessages", QueueControl::expireMessages),
                byFilter("moveMessages", (queue, filter) -> queue.moveMessages(filter, otherThan(queue))),
                byFilter("sendMessagesToDeadLetterAddress", QueueControl::sendMessagesToDeadLetterAddress),
                byFilter("changeMessagesPriority", (queue, filter) -> queue.changeMessagesPriority(filter, 7)),
                byFilter("removeMessages", QueueControl::removeMessages),
                byId("expireMessage", QueueControl::expireMessage),
                byId("moveMessage", (queue, id) -> queue.moveMessage(id, otherThan(queue))),
                byId("copyMessage", (queue, id) -> queue.copyMessage(id, otherThan(queue))),
                byId("sendMessageToDeadLetterAddress", QueueControl::sendMessageToDeadLetterAddress),
                byId("removeMessage", QueueControl::removeMessage),
                entry("retryMessages", queue -> control("DLQ." + queue).retryMessages() > 0),
                entry("redrive", queue -> move(MessageMove.Kind.REDRIVE, "DLQ." + queue, "")),
                entry("move", queue -> move(MessageMove.Kind.MOVE, queue, otherThan(control(queue)))),
                entry("discard", queue -> move(MessageMove.Kind.DISCARD, queue, "")));
    }

    private Map<String, Operation> administration() {
        return Map.ofEntries(
                entry(
                        "updateQueue",
                        always(queue -> server.updateQueue(
                                configuration(queue).setMaxConsumers(100 + numbers.incrementAndGet())))),
                entry("config apply", always(this::applyConfiguration)),
                entry("set attributes", always(this::setAttributes)),
                entry(
                        "rewind",
                        always(queue -> now(engine.broker()
                                .rewind(engine.find("paged"), Instant.now().minusMillis(50))))),
                entry("pause", always(queue -> {
                    now(management().setPaused(queue, true));
                    now(management().setPaused(queue, false));
                })),
                entry("purge", always(queue -> now(management().purge(queue)))),
                entry(
                        "browse",
                        always(queue ->
                                now(management().browse(queue, new Search(MessageSelection.ALL, "", 0, 5), 10)))),
                entry("list", always(queue -> {
                    engine.broker().queues().stream()
                            .filter(listed -> listed.name().value().equals(queue)) // Others are being deleted.
                            .forEach(engine.broker()::counts);
                    now(management().deadLetters());
                })),
                entry("create and delete a queue", always(queue -> {
                    var sibling = SimpleString.of(queue + "Sibling");
                    server.createQueue(configuration(queue).setName(sibling).setFilterString("kind = 'none'"), true);
                    server.destroyQueue(sibling, null, false, true);
                })),
                entry("delete automatic queues", always(queue -> server.destroyQueue(SimpleString.of("EXP." + queue)))),
                entry(
                        "delete an address",
                        always(queue -> server.removeAddressInfo(SimpleString.of("subscriber"), null, true))),
                entry("create and delete a divert", always(queue -> {
                    server.deployDivert(divert("audit", "DLQ"));
                    server.destroyDivert(SimpleString.of("audit"), true);
                })));
    }

    private void applyConfiguration(String queue) throws Exception {
        var declared =
                """
                <addresses><address name="%1$s"><anycast>
                  <queue name="%1$s" max-consumers="%2$d" %3$s/>
                </anycast></address>
                """.formatted(queue, 100 + numbers.incrementAndGet(), isLastValue(queue) ? "last-value-key='key'" : "");
        engine.apply(xml -> xml.replace("<addresses>", declared));
    }

    private void setAttributes(String queue) {
        if (!isLastValue(queue)) {
            var attributes = QueueAttributes.DEFAULT
                    .withDeadLetterPolicy(DeadLetterPolicy.byReceiveCount(new QueueName("DLQ"), 1))
                    .with(QueueAttribute.REWIND, queue.equals("paged") ? 3600 : 0);
            now(engine.broker()
                    .update(engine.find(queue), GroupedQueue.ordered(attributes, numbers.incrementAndGet() % 2 == 0)));
        }
    }

    private boolean failUntilDeleted() throws Exception {
        try {
            return settle("subscriber", MODIFIED_FAILED);
        } catch (JMSException closedByDeletion) {
            return true;
        }
    }

    private boolean settle(String queue, int outcome) throws Exception {
        return consume(amqp, queue, Session.CLIENT_ACKNOWLEDGE, message -> {
            message.setIntProperty("JMS_AMQP_ACK_TYPE", outcome);
            message.acknowledge();
        });
    }

    /** Receives a message, and then closes the session, which rolls back or releases what the action has left. */
    private boolean consume(Connection connection, String queue, int mode, Action<Message> action) throws Exception {
        var kind = Thread.currentThread().getName();
        try (var session = connection.createSession(mode)) {
            var consumer = session.createConsumer(session.createQueue(queue), "kind = '" + kind + "'");
            send(queue, kind, 0);
            var message = consumer.receive(200);
            if (message != null) {
                action.run(message);
            }
            return message != null;
        }
    }

    private interface ByFilter {
        int run(QueueControl queue, String filter) throws Exception;
    }

    private Map.Entry<String, Operation> byFilter(String name, ByFilter operation) {
        return entry(name, queue -> {
            send(queue, name, 0);
            return operation.run(control(queue), "kind = '" + name + "'") > 0;
        });
    }

    private interface ById {
        boolean run(QueueControl queue, long id) throws Exception;
    }

    private Map.Entry<String, Operation> byId(String name, ById operation) {
        return entry(name, queue -> {
            send(queue, name, 0);
            var found = control(queue).listMessages("kind = '" + name + "'");
            return found.length > 0 && operation.run(control(queue), (Long) found[0].get("messageID"));
        });
    }

    private boolean move(MessageMove.Kind kind, String queue, String target) throws JMSException {
        var selection = MessageSelection.ALL;
        if (kind != MessageMove.Kind.REDRIVE) {
            send(queue, kind.name(), 0);
            selection = new MessageSelection(Set.of(), "", "", "kind = '" + kind + "'");
        }
        var id = management()
                .move(new MessageMove.Request(kind, queue, selection, target, 4, 1000))
                .id();
        var ended = await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(
                        () -> management().moves().stream()
                                .filter(move -> move.id().equals(id))
                                .findAny()
                                .orElseThrow(),
                        move -> move.state() != MessageMove.State.RUNNING);
        return ended.moved() > 0;
    }

    /** Sends two messages, so that the second one replaces the first in a last-value queue. */
    private void send(String queue, String kind, long timeToLiveMillis) throws JMSException {
        if (!sendSessions.containsKey(Thread.currentThread())) {
            sendSessions.put(Thread.currentThread(), core.createSession());
        }
        var session = sendSessions.get(Thread.currentThread());
        try (var producer = session.createProducer(session.createQueue(queue))) {
            var message = session.createTextMessage("body");
            message.setStringProperty("kind", kind);
            message.setStringProperty("key", kind);
            if (QUEUES.contains(queue)) { // An unconfirmed send to a deleted queue may close the connection.
                producer.send(message, DeliveryMode.NON_PERSISTENT, Message.DEFAULT_PRIORITY, timeToLiveMillis);
            }
            producer.send(message, DeliveryMode.PERSISTENT, Message.DEFAULT_PRIORITY, timeToLiveMillis);
        }
    }

    private static Operation always(Action<String> action) {
        return queue -> {
            action.run(queue);
            return true;
        };
    }

    private static QueueConfiguration configuration(String queue) {
        return QueueConfiguration.of(queue)
                .setAddress(queue)
                .setRoutingType(RoutingType.ANYCAST)
                .setLastValueKey(isLastValue(queue) ? "key" : null);
    }

    private static DivertConfiguration divert(String name, String address) {
        return new DivertConfiguration().setName(name).setAddress(address).setForwardingAddress("events");
    }

    private static boolean isLastValue(String queue) {
        return queue.endsWith("alues");
    }

    /** Pairs the queues, so that messages move in both directions between two of a kind. */
    private static String otherThan(QueueControl queue) {
        return QUEUES.get((QUEUES.indexOf(queue.getName()) + 2) % QUEUES.size());
    }

    private QueueControl control(String queue) {
        return server.getManagementService().getQueueControl(queue);
    }

    private QueueManagement management() {
        return engine.broker().management("");
    }
}
