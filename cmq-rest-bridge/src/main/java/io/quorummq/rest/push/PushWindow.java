/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.push.PushDelivery;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.push.PushQueue;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.DeadlineTimer;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.topic.PushStatus;
import io.quorummq.core.topic.SubscriptionTarget;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes the messages of one subscription with limited concurrency, as fast as its endpoint accepts them. A message
 * that is waiting for a retry is returned to its queue and does not occupy a slot in the window.
 */
final class PushWindow implements PushDelivery {
    /** The maximum number of concurrent push requests. */
    static final int MESSAGES_MAX = 32;

    /**
     * The maximum number of leased messages, including those whose outcome is being stored. The next message is posted
     * without waiting for that write.
     */
    private static final int LEASED_MAX = 64;

    private static final Logger LOG = LoggerFactory.getLogger(PushWindow.class);
    private static final Duration LEASE = Duration.ofSeconds(20);
    private static final Duration ANSWER = Duration.ofSeconds(15);
    /**
     * The part of a lease that is reserved for storing the outcome after the response, so that this completes before
     * the message can be redelivered.
     */
    private static final Duration TO_STORE = Duration.ofSeconds(2);

    /** The retry delay after a local failure, as opposed to a failure of the endpoint. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Duration PAUSE_CHECK = Duration.ofSeconds(1);

    private final PushQueue queue;
    private final PushSender post;
    private final ScheduledExecutorService timer;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final PushMetrics meters;
    private final PushBodyMemory memory;
    private final DeadlineTimer alarm;
    private EndpointOutcomes outcomes = EndpointOutcomes.NONE;
    private EndpointState endpoint = EndpointState.NEW;
    /** The URL of the last failed request. A pause applies only to this URL. */
    private String failedUrl = "";

    private int posted;
    private int storing;
    private boolean asks;
    /** Whether the memory limit for bodies has been reached. No messages are requested until memory is available. */
    private boolean isStarved;

    private boolean ended;

    /** Posts a message to the given target and completes with the response. */
    interface PushSender {
        CompletableFuture<PushResponse> send(
                PushQueue queue, SubscriptionTarget.HttpTarget target, PushMessage message, Duration timeout);
    }

    PushWindow(
            PushQueue queue,
            PushSender post,
            ScheduledExecutorService timer,
            InstantSource clock,
            RandomGenerator random,
            PushMetrics meters,
            PushBodyMemory memory) {
        this.queue = queue;
        this.post = post;
        this.timer = timer;
        this.clock = clock;
        this.random = random;
        this.meters = meters;
        this.memory = memory;
        this.alarm = new DeadlineTimer(timer, clock, this::fill);
    }

    @Override
    public synchronized PushStatus status() {
        return outcomes.of(queue.subscription().target().endpoint()).status(endpoint, clock.instant());
    }

    @Override
    public void resume() {
        synchronized (this) {
            endpoint = endpoint.resumed(clock.instant());
        }
        fill();
    }

    /** Requests as many messages from the queue as may be posted now. */
    void fill() {
        int room;
        synchronized (this) {
            var now = clock.instant();
            if (now.isBefore(endpoint.next())) {
                watchPause(now);
            }
            room = availableSlots(now);
            if (asks || ended || room <= 0) {
                return;
            }
            asks = true;
        }
        BackgroundTasks.whenDone(queue.take(room, LEASE), this::onMessagesFetched);
    }

    /**
     * Checks periodically during a pause whether the subscription has changed or ended. No request for messages is
     * pending then, so nothing else would detect this.
     */
    private void watchPause(Instant now) {
        if (queue.isClosed()) {
            end();
        } else if (!queue.subscription().target().endpoint().equals(failedUrl)) {
            updateState(EndpointState.NEW, "");
        } else {
            alarm.set(OptionalLong.of(Math.min(
                    endpoint.next().toEpochMilli(), now.plus(PAUSE_CHECK).toEpochMilli())));
        }
    }

    private int availableSlots(Instant now) {
        return isStarved
                ? 0
                : Math.min(LEASED_MAX - posted - storing, endpoint.availableSlots(posted, MESSAGES_MAX, now));
    }

    private void onMessagesFetched(@Nullable List<PushMessage> messages, @Nullable Throwable failure) {
        if (messages == null) {
            LOG.warn(
                    "Subscription {}: failed to fetch messages to push, will retry: {}",
                    name(),
                    String.valueOf(failure));
            BackgroundTasks.after(timer, PAUSE, this::retryFetch);
            return;
        }
        if (messages.isEmpty()) {
            end();
            return;
        }
        int fit;
        synchronized (this) {
            asks = false;
            // The endpoint may have failed since the messages were requested.
            fit = Math.clamp(availableSlots(clock.instant()), 0, messages.size());
            posted += fit;
        }
        messages.subList(0, fit).forEach(this::pushIfMemoryAvailable);
        messages.subList(fit, messages.size()).forEach(this::release);
        fill();
    }

    private void pushIfMemoryAvailable(PushMessage message) {
        synchronized (this) {
            if (isStarved || !memory.tryReserve(message.bytes(), this::onMemoryAvailable)) {
                isStarved = true;
                posted--;
                release(message);
                return;
            }
        }
        push(message);
    }

    private void onMemoryAvailable() {
        synchronized (this) {
            isStarved = false;
        }
        fill();
    }

    private void retryFetch() {
        synchronized (this) {
            asks = false;
        }
        fill();
    }

    private synchronized void end() {
        if (!ended && endpoint.isFailing()) {
            meters.adjustFailingCount(-1);
        }
        ended = true;
    }

    private void release(PushMessage message) {
        BackgroundTasks.logFailure(queue.releaseUnattempted(message), "releasing message " + message.id());
    }

    private void push(PushMessage message) {
        var left = Duration.between(clock.instant(), message.leasedUntil()).minus(TO_STORE);
        if (left.isNegative()
                || left.isZero()
                || !(queue.subscription().target() instanceof SubscriptionTarget.HttpTarget target)) {
            settled(queue.releaseUnattempted(message), message);
            return;
        }
        var timeout = left.compareTo(ANSWER) < 0 ? left : ANSWER;
        BackgroundTasks.whenDone(send(target, message, timeout), (response, failure) -> {
            if (response == null) {
                meters.recordNoResponse();
                recordError(target, PushErrors.describe(failure));
                failed(
                        target,
                        message,
                        failure == null
                                ? "no response"
                                : FutureFailure.cause(failure).toString());
            } else if (response.isSuccess()) {
                meters.recordAccepted();
                synchronized (this) {
                    outcomes = outcomes.of(target.endpoint()).succeeded(clock.instant());
                    updateState(endpoint.onAccepted(clock.instant()), "");
                }
                settled(queue.delete(message), message);
            } else {
                meters.recordRejected();
                recordError(target, response.toString());
                response.retryAfter()
                        .ifPresentOrElse(
                                pause -> throttled(target, message, pause, response.toString()),
                                () -> failed(target, message, response.toString()));
            }
        });
    }

    private synchronized void recordError(SubscriptionTarget.HttpTarget target, String reason) {
        outcomes = outcomes.of(target.endpoint()).failed(clock.instant(), reason);
    }

    private CompletableFuture<PushResponse> send(
            SubscriptionTarget.HttpTarget target, PushMessage message, Duration timeout) {
        try {
            return post.send(queue, target, message, timeout);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void throttled(SubscriptionTarget.HttpTarget target, PushMessage message, Duration pause, String reason) {
        synchronized (this) {
            failedUrl = target.endpoint();
            updateState(endpoint.throttled(clock.instant(), pause), reason);
        }
        settled(queue.releaseThrottled(message), message);
    }

    private void failed(SubscriptionTarget.HttpTarget target, PushMessage message, String reason) {
        synchronized (this) {
            failedUrl = target.endpoint();
            updateState(endpoint.refused(message.id(), clock.instant(), target.retries(), random), reason);
        }
        var delay = target.retries().after(message.attempt(), random);
        settled(delay.map(until -> queue.postpone(message, until)).orElseGet(() -> queue.deadLetter(message)), message);
    }

    private synchronized void updateState(EndpointState now, String reason) {
        var before = endpoint;
        endpoint = now;
        if (before.isFailing() == now.isFailing() || ended) {
            return;
        }
        if (now.isFailing()) {
            meters.adjustFailingCount(1);
            LOG.warn(
                    "Subscription {}: the endpoint is not accepting messages: {}. Will retry with one"
                            + " message at a time.",
                    name(),
                    LineSanitizer.of(reason, 300));
        } else {
            meters.adjustFailingCount(-1);
            LOG.info("Subscription {}: resuming normal delivery to the endpoint", name());
        }
    }

    private String name() {
        var subscription = queue.subscription();
        return subscription.topic() + "/" + subscription.name();
    }

    /**
     * Frees the message's request slot and tracks the storing of its outcome. If the outcome cannot be stored, the
     * message is redelivered when its lease expires.
     */
    private void settled(CompletionStage<Void> outcome, PushMessage message) {
        synchronized (this) {
            posted--;
            storing++;
        }
        BackgroundTasks.whenDone(outcome, (stored, failure) -> {
            if (failure != null) {
                LOG.warn(
                        "Subscription {}: failed to store the delivery outcome of message {}, so it"
                                + " may be pushed again: {}",
                        name(),
                        message.id(),
                        FutureFailure.cause(failure).toString());
            }
            synchronized (this) {
                storing--;
            }
            memory.release(message.bytes());
            fill();
        });
        fill();
    }
}
