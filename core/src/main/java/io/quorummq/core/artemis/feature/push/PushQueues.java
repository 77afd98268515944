/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.push;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.feature.topic.HttpDeliveries;
import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.push.PushListener;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.topic.PushStatus;
import io.quorummq.core.topic.SubscriptionTarget;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.jspecify.annotations.Nullable;

/**
 * Passes the queues of HTTP push subscriptions to the listener that posts their messages, for as long as this engine
 * runs.
 */
public final class PushQueues implements EnginePart, HttpDeliveries, ActiveMQServerQueuePlugin {
    private static final Duration HOLD_CHECK_PERIOD = Duration.ofSeconds(1);

    private final ActiveMQServer server;
    private final EngineContext context;
    private final long bytesMax;
    private final Duration pause;
    private final Map<Long, LeasedPushQueue> open = new ConcurrentHashMap<>();
    private volatile @Nullable PushListener listener;
    private @Nullable ScheduledFuture<?> scan;

    /**
     * Creates the engine part without opening any queue yet.
     *
     * @param bytesMax the maximum backlog of one endpoint, in bytes
     * @param pause the interval between scans for messages that are too old or exceed the backlog limit
     */
    public PushQueues(ActiveMQServer server, EngineContext context, long bytesMax, Duration pause) {
        this.server = server;
        this.context = context;
        this.bytesMax = bytesMax;
        this.pause = pause;
    }

    /** Passes all existing push queues to the listener, as well as every push queue that is created later. */
    public void pushTo(PushListener pusher) {
        listener = pusher;
        context.queues().loaded().forEach(this::open);
        BackgroundTasks.every(
                server.getScheduledPool(),
                HOLD_CHECK_PERIOD,
                () -> open.values().forEach(LeasedPushQueue::checkHold));
        scan = server.getScheduledPool()
                .scheduleWithFixedDelay(this::scan, pause.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void afterCreateQueue(Queue queue) {
        if (queue instanceof GateQueue gate) {
            open(gate);
        }
    }

    @Override
    public void open(GateQueue gate) {
        var pusher = listener;
        if (pusher == null || open.containsKey(gate.getID())) {
            return;
        }
        var topics = context.part(TopicEngine.class);
        InternalQueues.PUSH
                .id(gate.getName())
                .flatMap(topics::find)
                .filter(found -> found.target() instanceof SubscriptionTarget.HttpTarget)
                .ifPresent(subscription -> {
                    var made = new LeasedPushQueue(server, context, gate, topics, subscription, pusher, bytesMax);
                    if (open.putIfAbsent(gate.getID(), made) == null) {
                        pusher.opened(made);
                    }
                });
    }

    @Override
    public PushStatus status(Queue pushQueue) {
        var queue = open.get(pushQueue.getID());
        return queue == null ? PushStatus.UNUSED : queue.status();
    }

    @Override
    public CompletionStage<Long> retry(Queue pushQueue) {
        var queue = open.get(pushQueue.getID());
        if (queue == null) {
            throw CmqError.INTERNAL_ERROR
                    .explained("the leader has not started to push yet, nothing was done")
                    .withKind(ErrorKind.UNAVAILABLE);
        }
        return queue.retryNow();
    }

    private void scan() {
        open.values().removeIf(LeasedPushQueue::endIfClosed);
        if (!context.isPaused()) {
            open.values()
                    .forEach(queue -> BackgroundTasks.logFailure(
                            queue.evictOldest(), "discarding old messages from a push queue"));
        }
    }

    @Override
    public void close() {
        open.values().forEach(LeasedPushQueue::end);
        if (scan != null) {
            scan.cancel(false);
        }
    }
}
