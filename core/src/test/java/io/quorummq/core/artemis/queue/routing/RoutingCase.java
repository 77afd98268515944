/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.CmqException;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.artemis.tenant.TestRanges;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.remote.OtherShards;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.remote.TenantPart;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.qpid.jms.message.JmsMessageSupport;

/** One message on its way from an origin to a target queue, which has a name that no other case uses. */
final class RoutingCase {
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final RoutingClients near;
    private final RoutingClients owner;
    private final RoutingClients upstream;
    private final From origin;
    private final TargetState state;
    private final String source;
    private final String target;
    private Map<String, Long> before = Map.of();
    private boolean isRejected;
    private boolean leavesSource;
    private final List<Queue> listeners = new ArrayList<>();
    private long[] heardBefore = {};

    enum TargetState {
        READY,
        MISSING,
        DISABLED,
        FILTERED,
        PURGING,
        FULL_DROP,
        FULL_FAIL,
        EMPTY_TOPIC
    }

    enum From {
        CORE(it -> it.core(it.target)),
        CORE_PREFIX(it -> it.core(it.prefixed())),
        CORE_QUALIFIED(it -> it.core(it.qualified())),
        CORE_WRONG_QUEUE(it -> it.core(it.wronglyQualified())),
        JMS(it -> it.jms(it.near.core, it.target)),
        JMS_PREFIX(it -> it.jms(it.near.core, it.prefixed())),
        JMS_QUALIFIED(it -> it.jms(it.near.core, it.qualified())),
        JMS_WRONG_QUEUE(it -> it.jms(it.near.core, it.wronglyQualified())),
        JMS_TRANSACTION(it -> it.anonymous(it.near.core, Session.SESSION_TRANSACTED)),
        AMQP(it -> it.jms(it.near.amqp, it.target)),
        AMQP_PREFIX(it -> it.jms(it.near.amqp, it.prefixed())),
        AMQP_QUALIFIED(it -> it.jms(it.near.amqp, it.qualified())),
        AMQP_WRONG_QUEUE(it -> it.jms(it.near.amqp, it.wronglyQualified())),
        AMQP_ANONYMOUS(it -> it.anonymous(it.near.amqp, Session.AUTO_ACKNOWLEDGE)),
        AMQP_TRANSACTION(it -> it.anonymous(it.near.amqp, Session.SESSION_TRANSACTED)),
        STOMP(it -> it.stomp(it.target)),
        STOMP_PREFIX(it -> it.stomp(it.prefixed())),
        STOMP_QUALIFIED(it -> it.stomp(it.qualified())),
        STOMP_WRONG_QUEUE(it -> it.stomp(it.wronglyQualified())),
        MQTT(RoutingCase::mqtt),
        MQTT_WILL(RoutingCase::will),
        HTTP_SEND(RoutingCase::http),
        HALF_COMMIT(RoutingCase::halfCommit),
        FEDERATION(RoutingCase::federation),
        HTTP_PUBLISH(it -> it.publish(() -> new TestTopics(it.near.engine).publish(it.source, "body"))),
        CORE_PUBLISH(it -> it.publish(() -> it.near.send(it.source))),
        EXCLUSIVE_DIVERT(it -> it.divert(true, () -> it.near.send(it.source))),
        HTTP_DIVERT(it -> it.divert(true, () -> it.near.engine.sendTo(it.source, "body", Duration.ZERO))),
        COPYING_DIVERT(it -> it.divert(false, () -> RoutingClients.send(it.near.amqp, it.source, "body"))),
        DEAD_LETTER(it -> it.leave(false, () -> it.near.rollBack(it.source))),
        DEAD_REJECTED(it -> it.leave(false, () -> it.near.settle(it.source, JmsMessageSupport.REJECTED))),
        DEAD_LAST_VALUE(it -> it.leave(true, () -> it.near.rollBack(it.source))),
        DEAD_AUTOMATIC(RoutingCase::automaticDeadLetter),
        DEAD_DIVERTED(RoutingCase::divertedDeadLetter),
        EXPIRY_SCAN(it -> it.expire(() -> it.near.scanForExpired(it.source))),
        EXPIRY_DELIVERY(it -> it.expire(it::deliver)),
        MOVE(it -> it.leave(false, () -> it.near.move(MessageMove.Kind.MOVE, it.source, it.target, it.remoteQueues()))),
        ARTEMIS_MOVE(it -> it.leave(false, () -> it.near.control(it.source).moveMessages("", it.target))),
        ARTEMIS_DEAD(it -> it.leave(false, () -> it.near.control(it.source).sendMessagesToDeadLetterAddress(""))),
        ARTEMIS_RETRY(RoutingCase::retry);

        @SuppressWarnings("ImmutableEnumChecker")
        private final Script script;

        From(Script script) {
            this.script = script;
        }
    }

    private interface Script {
        void run(RoutingCase routing) throws Exception;
    }

    private interface Step {
        void run() throws Exception;
    }

    /**
     * Prepares a case.
     *
     * @param near the engine at which the message begins
     * @param owner the engine that has the target
     * @param upstream the broker from which {@code near} fetches the messages of federated queues
     */
    RoutingCase(RoutingClients near, RoutingClients owner, RoutingClients upstream, From origin, TargetState state) {
        this.near = near;
        this.owner = owner;
        this.upstream = upstream;
        this.origin = origin;
        this.state = state;
        // A listener's copy of the original would expire too, so that name is not of one word.
        this.source = (origin.name().startsWith("EXPIRY") ? "expiring." : "source") + NUMBERS.incrementAndGet();
        this.target = (origin == From.FEDERATION ? "federated." : "far") + NUMBERS.incrementAndGet();
    }

    void run() throws Exception {
        if (origin != From.HALF_COMMIT) {
            owner.create(target);
        }
        origin.script.run(this);
    }

    /** Adds a durable subscription and a queue whose wildcard matches only the target. */
    void listen() throws Exception {
        for (var type : RoutingType.values()) {
            var name = target + "-listener-" + type;
            owner.create(name, queue -> queue.setAddress(target + ".#").setRoutingType(type));
            listeners.add(owner.queue(name));
        }
    }

    /** Returns how often the listener that has got the message most often has got it. */
    long heard() {
        var now = heardSoFar();
        return IntStream.range(0, now.length)
                .mapToLong(i -> now[i] - heardBefore[i])
                .max()
                .orElse(0);
    }

    private long[] heardSoFar() {
        return listeners.stream()
                .mapToLong(queue -> owner.count(queue.getName().toString()))
                .toArray();
    }

    /** Returns everything that has become of the message so far, in the words of the table. */
    String result() {
        var words = new ArrayList<String>();
        var waiting = Stream.of(near, owner)
                .flatMap(shard -> shard.engine.broker().outboxes().stream())
                .filter(outbox ->
                        outbox.address().equals(target) || outbox.address().equals("DLQ"));
        waiting.forEach(outbox -> words.add(outbox.lastError().isPresent() ? "waits" : "moving"));
        if (leavesSource && near.count(source) > 0) {
            words.addAll(Collections.nCopies((int) near.count(source), "kept"));
        } else if (isRejected) {
            words.add("rejected");
        }
        counts().forEach((word, count) ->
                words.addAll(Collections.nCopies((int) Math.abs(count - before.get(word)), word)));
        if (words.isEmpty() && leavesSource && near.queue(source).getMessagesExpired() > 0) {
            return "-expired";
        }
        if (words.isEmpty() && heard() > 0) {
            return "heard";
        }
        return words.isEmpty() ? "LOST" : String.join("+", words);
    }

    private Map<String, Long> counts() {
        var counts = new TreeMap<String, Long>();
        counts.put("stored", owner.count(origin == From.DEAD_AUTOMATIC ? "DLQ." + source : target));
        counts.put("dead", near.count("DLQ"));
        counts.put("-nobody", drops(MessageEnd.NO_SUBSCRIBER));
        counts.put("-filter", drops(MessageEnd.FILTERED));
        counts.put("-disabled", drops(MessageEnd.DISABLED));
        counts.put("-purged", drops(MessageEnd.NO_CONSUMER));
        counts.put("-full", drops(MessageEnd.ADDRESS_FULL));
        counts.put("-unroutable", drops(MessageEnd.UNROUTABLE));
        return counts;
    }

    private long drops(MessageEnd reason) {
        return Stream.of(near, owner)
                .distinct()
                .mapToLong(shard -> shard.engine.broker().dropped(reason))
                .sum();
    }

    /** Brings the target into its state, and then sets the message on its way. */
    private void start(Step step) throws Exception {
        switch (state) {
            case READY -> {}
            case MISSING -> deleteTarget();
            case DISABLED -> owner.update(target, queue -> queue.setEnabled(false));
            case FILTERED -> owner.update(target, queue -> queue.setFilterString("color = 'red'"));
            case PURGING -> owner.update(target, queue -> queue.setPurgeOnNoConsumers(true));
            case FULL_DROP -> owner.fill(target, AddressFullMessagePolicy.DROP);
            case FULL_FAIL -> owner.fill(target, AddressFullMessagePolicy.FAIL);
            case EMPTY_TOPIC -> {
                deleteTarget();
                owner.server().addAddressInfo(new AddressInfo(SimpleString.of(target), RoutingType.MULTICAST));
            }
        }
        before = counts();
        heardBefore = heardSoFar();
        try {
            step.run();
        } catch (JMSException | ActiveMQException | CmqException | CompletionException | IllegalArgumentException e) {
            isRejected = true;
        }
    }

    private void deleteTarget() throws Exception {
        for (var shard : List.of(near, owner)) {
            shard.configure(
                    target, settings -> settings.setAutoCreateQueues(false).setAutoCreateAddresses(false));
        }
        // Bypasses the plugins, so that subscriptions stay as they do after an automatic deletion.
        for (var queue : owner.server().getPostOffice().listQueuesForAddress(SimpleString.of(target))) {
            if (queue.getAddress().toString().equals(target)) {
                queue.deleteQueue(true);
            }
        }
        owner.server().removeAddressInfo(SimpleString.of(target), null, true);
        owner.server().getStorageManager().waitOnOperations(); // The response to a client would wait too.
    }

    private String prefixed() {
        return RoutingClients.PREFIX + target;
    }

    private String qualified() {
        return target + "::" + target;
    }

    private String wronglyQualified() throws Exception {
        owner.create(target + "-other");
        return qualified() + "-other";
    }

    private void core(String address) throws Exception {
        start(() -> near.send(address));
    }

    private void jms(Connection connection, String queue) throws Exception {
        try (var session = connection.createSession()) {
            // A producer that is opened later is rejected, or gets no credit, before it can send anything.
            var producer = session.createProducer(session.createQueue(queue));
            start(() -> producer.send(session.createTextMessage("body")));
        }
    }

    private void anonymous(Connection connection, int mode) throws Exception {
        try (var session = connection.createSession(mode)) {
            var queue = session.createQueue(target);
            start(() -> {
                session.createProducer(null).send(queue, session.createTextMessage("body"));
                if (session.getTransacted()) {
                    session.commit();
                }
            });
        }
    }

    private void stomp(String destination) throws Exception {
        try (var client = RawProducer.stomp(near.engine)) {
            start(() -> client.write(RawProducer.stompSend(destination.replace(":", "\\c"), "body")));
            isRejected = !client.readStompFrame().startsWith("RECEIPT");
        }
    }

    private void mqtt() throws Exception {
        try (var client = RawProducer.mqtt(near.engine, source)) {
            start(() -> client.write(RawProducer.mqttPublish(target, 1, "body")));
            isRejected = !client.read(4).equals("@\2\0\1");
        }
    }

    private void will() throws Exception {
        var connect = RawMqttClient.clean(MqttVersion.MQTT_3_1_1, source)
                .willFlag(true)
                .willQoS(MqttQoS.AT_LEAST_ONCE)
                .willTopic(target)
                .willMessage("body".getBytes(UTF_8));
        start(new RawMqttClient(near.engine, connect)::close);
    }

    private void http() throws Exception {
        var queue = owner.engine.find(target);
        start(() -> now(owner.engine.broker().send(queue, List.of(new NewMessage("body", Duration.ZERO)))));
    }

    private void halfCommit() throws Exception {
        var attributes = AttributeChanges.none()
                .with(QueueAttribute.TRANSACTION, 1)
                .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT);
        var halves = owner.engine.broker().halfMessages(owner.engine.create(target, attributes));
        var ids = now(halves.prepare(List.of(new NewMessage("body", Duration.ZERO)), "", Duration.ofHours(1)));
        start(() -> now(halves.confirm(ids.get(0), "", true)));
        if (owner.queue(target) != null) {
            assertThat(halves.count()).isEqualTo(isRejected ? 1 : 0);
        }
    }

    private void federation() throws Exception {
        upstream.send(target);
        upstream.awaitCount(target, 1);
        owner.queue(target).pause();
        try (var session = owner.core.createSession()) {
            start(() -> session.createConsumer(session.createQueue(target)));
            var address = owner.server().getAddressInfo(SimpleString.of(target));
            RoutingClients.soon().until(() -> {
                // The upstream broker sends a rejected message again. The first message may have filled the address.
                isRejected = address.getRoutedMessageCount() > 2;
                return !result().equals("LOST");
            });
        }
    }

    private void publish(Step publish) throws Exception {
        var topics = new TestTopics(near.engine);
        topics.create(source);
        topics.subscribe(source, "all", target);
        start(publish);
    }

    private void divert(boolean isExclusive, Step send) throws Exception {
        near.create(source);
        near.divert(source, target, isExclusive);
        start(send);
        near.awaitCount(source, isExclusive || isRejected ? 0 : 1);
    }

    private void leave(boolean isLastValue, Step step) throws Exception {
        leavesSource = true;
        near.create(source, queue -> isLastValue ? queue.setLastValueKey("key") : queue);
        near.send(source, message -> message.putStringProperty("key", "a"));
        near.awaitFirst(source);
        start(() -> {
            near.deadLettersOf(source, target);
            step.run();
        });
    }

    /** Answers the only question that a move has for other shards, which the HTTP server asks in a node. */
    private RemoteQueues remoteQueues() {
        if (near.equals(owner)) {
            return RemoteQueues.NONE;
        }
        var destination = CompletableFuture.completedStage(
                owner.engine.broker().management("").destinationOf(target));
        var shards = (OtherShards) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {OtherShards.class},
                (proxy, method, arguments) -> destination);
        var tenant = new Tenant(TenantName.DEFAULT, Map.of(), 1, 0).withSpread(true);
        return new RemoteQueues(new TenantPart(TestRanges.withPrefix(tenant, "far", 1), 0), shards);
    }

    private void automaticDeadLetter() throws Exception {
        leave(false, () -> {
            for (var shard : List.of(near, owner)) {
                shard.configure(
                        source,
                        settings -> settings.setDeadLetterAddress(SimpleString.of(target))
                                .setAutoCreateDeadLetterResources(true));
            }
            near.rollBack(source);
        });
    }

    private void divertedDeadLetter() throws Exception {
        near.create(source + "-dead");
        near.divert(source + "-dead", target, true);
        leave(false, () -> {
            near.deadLettersOf(source, source + "-dead");
            near.rollBack(source);
        });
    }

    private void expire(Step step) throws Exception {
        leavesSource = true;
        near.create(source);
        start(() -> {
            near.sendExpired(source, target);
            step.run();
        });
    }

    private void deliver() throws Exception {
        near.send(source);
        near.queue(source).resume();
        RoutingClients.receive(near.core, source);
    }

    private void retry() throws Exception {
        leavesSource = true;
        near.create(source);
        owner.deadLettersOf(target, source);
        owner.send(target);
        owner.rollBack(target);
        near.awaitCount(source, 1);
        owner.awaitCount(target, 0);
        owner.deadLettersOf(target, "DLQ");
        start(() -> near.control(source).retryMessages());
    }
}
