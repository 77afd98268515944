/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.push.PushListener;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.push.PushQueue;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.core.thread.Threads;
import io.quorummq.core.topic.SubscriptionTarget;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of topic subscriptions to their HTTP endpoints, with one {@link PushWindow} per subscription.
 * It has work only while this node is the leader.
 */
public final class Pusher implements PushListener, AutoCloseable {
    /** The bodies of in-flight push requests may take one sixteenth of the heap. */
    private static final int HEAP_DIVISOR = 16;

    private final PushSettings settings;
    private final Predicate<InetAddress> own;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final PushMetrics meters;
    private final PushBodyMemory memory;
    private final ScheduledThreadPoolExecutor timer = Threads.discardingTimer("push-retries", 1);
    private @Nullable PushClient client;
    private boolean closed;

    /**
     * Creates a pusher, which is idle until a subscription's queue is opened.
     *
     * @param own tests whether an IP address belongs to a cluster node
     * @param registry the registry for the metrics, whose names begin with {@code quorummq.push}
     */
    public Pusher(
            PushSettings settings,
            Predicate<InetAddress> own,
            MemoryBudget budget,
            InstantSource clock,
            RandomGenerator random,
            MeterRegistry registry) {
        this.settings = settings;
        this.own = own;
        this.memory = new PushBodyMemory(budget.heapBytes() / HEAP_DIVISOR);
        this.clock = clock;
        this.random = random;
        this.meters = new PushMetrics(registry);
    }

    @Override
    public void opened(PushQueue queue) {
        open(queue, clock);
    }

    private void open(PushQueue queue, InstantSource queueClock) {
        var window = new PushWindow(queue, this::post, timer, queueClock, random, meters, memory);
        queue.attach(window);
        timer.execute(window::fill);
    }

    /** Returns a listener for a broker whose queues have another clock. It shares this pusher's connections and memory. */
    public PushListener withClock(InstantSource queueClock) {
        return new PushListener() {
            @Override
            public void opened(PushQueue queue) {
                open(queue, queueClock);
            }

            @Override
            public void deliveryAbandoned(boolean isKept) {
                Pusher.this.deliveryAbandoned(isKept);
            }
        };
    }

    @Override
    public void deliveryAbandoned(boolean isKept) {
        meters.recordAbandoned(isKept);
    }

    private CompletableFuture<PushResponse> post(
            PushQueue queue, SubscriptionTarget.HttpTarget target, PushMessage message, Duration timeout) {
        var subscription = queue.subscription();
        var request = PushRequest.of(message, subscription, target, queue.topicOwner(), wallTime());
        return client().post(subscription.id(), target.uri(), request, timeout);
    }

    /**
     * Returns the wall-clock time without the clock's offset. Endpoints compare a signature's timestamp with their own
     * clock, and use that clock for dates in {@code Retry-After}.
     */
    private Instant wallTime() {
        return clock.instant().minusMillis(OffsetClock.offsetMillis(clock));
    }

    /** Returns the HTTP client, which is created on first use because most nodes never push a message. */
    private synchronized PushClient client() {
        if (closed) {
            throw new IllegalStateException("this node is shutting down");
        }
        if (client == null) {
            client = new PushClient(PushWindow.MESSAGES_MAX, settings, own, this::wallTime);
        }
        return client;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        synchronized (this) {
            closed = true;
            if (client != null) {
                client.close();
            }
        }
    }
}
