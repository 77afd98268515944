/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.consumer;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.UnacknowledgedMessages;
import io.quorummq.core.artemis.limit.UncommittedAcks;
import io.quorummq.core.artemis.message.convert.DeliveryAttemptTracker;
import io.quorummq.core.artemis.queue.EngineQueue;
import io.quorummq.core.management.DeliveryStatus;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long each consumer's oldest unacknowledged message has been its oldest, and disconnects the consumers
 * that exceed their queue's acknowledgement timeout.
 *
 * <p>The consumers are sampled once a second, so a delivery records nothing. The time that a message spends behind
 * others in a client's prefetch buffer does not count, because that would punish consumers that are merely slow.
 */
public final class AcknowledgementMonitor implements EnginePart, ActiveMQServerQueuePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(AcknowledgementMonitor.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** Applies only to queues without a timeout, because a timeout states how long their consumers may take. */
    private static final Duration STUCK_AFTER = Duration.ofMinutes(5);

    private final ActiveMQServer server;
    private final DeliverySettings settings;
    private final Supplier<Map<ServerConsumer, UncommittedAcks>> uncommitted;
    private final InstantSource clock;
    private final Map<Long, Long> timeoutsByQueue = new ConcurrentHashMap<>();
    private volatile Sample last = new Sample(Map.of(), Map.of());
    private @Nullable ScheduledFuture<?> checks;

    public AcknowledgementMonitor(
            ActiveMQServer server,
            DeliverySettings settings,
            Supplier<Map<ServerConsumer, UncommittedAcks>> uncommitted,
            InstantSource clock) {
        this.server = server;
        this.settings = settings;
        this.uncommitted = uncommitted;
        this.clock = clock;
    }

    @Override
    public void start() {
        checks = server.getScheduledPool()
                .scheduleWithFixedDelay(this::tryCheck, PERIOD.toMillis(), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns a queue's settings, and the state of its consumers at the last check. */
    public DeliveryStatus statusOf(Queue queue) {
        var waits = last.queues().getOrDefault(queue.getID(), QueueWaits.NONE);
        return new DeliveryStatus(
                queue.isPaused(),
                settings.ackTimeout(queue).toSeconds(),
                waits.since(),
                waits.stuckConsumers(),
                timeoutsByQueue.getOrDefault(queue.getID(), 0L),
                queue instanceof EngineQueue own ? own.retries().count() : 0);
    }

    /** Returns what each consumer of the queue holds now. Consumers that hold nothing are omitted. */
    public Map<ServerConsumer, HeldMessages> heldIn(Queue queue) {
        var acks = uncommitted.get();
        var held = new HashMap<ServerConsumer, HeldMessages>();
        for (var consumer : queue.getConsumers()) {
            if (consumer instanceof ServerConsumer client) {
                heldBy(client, acks.get(client)).ifPresent(messages -> held.put(client, messages));
            }
        }
        return held;
    }

    private Optional<HeldMessages> heldBy(ServerConsumer consumer, @Nullable UncommittedAcks acks) {
        var oldest = acks == null ? UnacknowledgedMessages.first(consumer) : Optional.of(acks.first());
        return oldest.map(ref -> {
            var now = clock.millis();
            var known = last.consumers().get(consumer);
            var since = known != null && known.isFor(ref) ? known.since() : now;
            var isStuck = now - since >= STUCK_AFTER.toMillis()
                    && settings.ackTimeout(consumer.getQueue()).isZero();
            var count = consumer.getMessagesInTransit() + (acks == null ? 0 : acks.count());
            return new HeldMessages(count, ref, since, acks != null, isStuck);
        });
    }

    /** The timer would silently stop after a failure, and no timeout would expire under this leader again. */
    private void tryCheck() {
        try {
            check();
        } catch (RuntimeException | Error e) {
            LOG.error("Failed to check the consumers for unacknowledged messages; they will be checked again", e);
        }
    }

    private void check() {
        var acks = uncommitted.get();
        var next = new Sample(new HashMap<>(), new HashMap<>());
        for (var session : server.getSessions()) {
            if (session.getConsumerCount() == 0) {
                continue;
            }
            for (var consumer : session.getServerConsumers()) {
                try {
                    heldBy(consumer, acks.get(consumer)).ifPresent(held -> check(session, consumer, held, next));
                } catch (RuntimeException e) {
                    LOG.warn(
                            "Failed to check consumer {} of queue {}; it will be checked again",
                            consumer.getSequentialID(),
                            consumer.getQueueName(),
                            e);
                }
            }
        }
        last = next;
    }

    private void check(ServerSession session, ServerConsumer consumer, HeldMessages held, Sample next) {
        var queue = consumer.getQueue();
        next.queues().merge(queue.getID(), new QueueWaits(held.since(), held.isStuck() ? 1 : 0), QueueWaits::plus);

        var timeout = settings.ackTimeout(queue);
        var isOverdue = !timeout.isZero() && clock.millis() - held.since() >= timeout.toMillis();
        var known = last.consumers().get(consumer);
        // It takes two checks, so that after a stall of this node the acknowledgements that have arrived are read.
        if (isOverdue && known != null && known.isOverdue()) {
            disconnect(session, consumer, held, timeout);
        } else {
            var ref = held.oldest();
            next.consumers()
                    .put(consumer, new Wait(ref.getMessageID(), ref.getDeliveryCount(), held.since(), isOverdue));
        }
    }

    /** Closes the whole connection, because clients restore their consumers only after a lost connection. */
    private void disconnect(ServerSession session, ServerConsumer consumer, HeldMessages held, Duration timeout) {
        var connection = session.getRemotingConnection();
        LOG.warn(
                "Queue {}: closing the connection from {}, because its consumer {} exceeded ackTimeoutSeconds={}. Its"
                        + " {} unacknowledged messages will be redelivered.",
                consumer.getQueueName(),
                connection.getRemoteAddress(),
                consumer.getSequentialID(),
                timeout.toSeconds(),
                held.count());
        timeoutsByQueue.merge(consumer.getQueue().getID(), 1L, Long::sum);
        DeliveryAttemptTracker.chargeAttempt(consumer, held.oldest());
        BackgroundTasks.logFailure(
                new ClientCloser(server).closeConnection(connection, "a consumer exceeded its acknowledgement timeout"),
                "closing the connection from " + connection.getRemoteAddress());
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        timeoutsByQueue.remove(queue.getID());
    }

    @Override
    public void close() {
        if (checks != null) {
            checks.cancel(false);
        }
    }

    /** The result of one check, by consumer and by queue ID. The maps do not change once it is published. */
    private record Sample(Map<ServerConsumer, Wait> consumers, Map<Long, QueueWaits> queues) {}

    /** One delivery of a message, which has been its consumer's oldest since the given time. */
    private record Wait(long messageId, int deliveryCount, long since, boolean isOverdue) {
        boolean isFor(MessageReference ref) {
            return ref.getMessageID() == messageId && ref.getDeliveryCount() == deliveryCount;
        }
    }

    /** The start of the longest wait among the consumers of a queue, and how many of them are stuck. */
    private record QueueWaits(long since, int stuckConsumers) {
        static final QueueWaits NONE = new QueueWaits(0, 0);

        QueueWaits plus(QueueWaits other) {
            return new QueueWaits(Math.min(since, other.since), stuckConsumers + other.stuckConsumers);
        }
    }
}
