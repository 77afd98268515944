/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.push.PushDelivery;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.push.PushQueue;
import io.quorummq.core.topic.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An in-memory subscription queue with a manually advanced clock. */
final class FakePushQueue implements PushQueue {
    /** The number of times each message was leased and not released. */
    final Map<Long, Integer> attempts = new TreeMap<>();

    final List<Duration> postponed = new ArrayList<>();
    final List<Long> deleted = new ArrayList<>();
    final List<Long> givenUp = new ArrayList<>();

    /** Completes when outcomes count as stored. */
    CompletableFuture<Void> stored = CompletableFuture.completedFuture(null);

    private Optional<PushDelivery> delivery = Optional.empty();
    private final Map<Long, Instant> visible = new TreeMap<>();
    private volatile Subscription subscription;
    private volatile boolean isClosed;
    private Instant now = Instant.EPOCH;
    private Duration leased = Duration.ofSeconds(20);
    private int most;
    private CompletableFuture<List<PushMessage>> waiting = CompletableFuture.completedFuture(List.of());

    FakePushQueue(Subscription subscription) {
        this.subscription = subscription;
    }

    synchronized Instant now() {
        return now;
    }

    void publish(long... ids) {
        synchronized (this) {
            for (var id : ids) {
                visible.put(id, now);
            }
        }
        serve();
    }

    void advance(Duration by) {
        synchronized (this) {
            now = now.plus(by);
        }
        serve();
    }

    /** Sets the time that remains on the next lease when its messages are delivered. */
    synchronized void leaseFor(Duration left) {
        leased = left;
    }

    void change(Subscription changed) {
        subscription = changed;
    }

    void end() {
        isClosed = true;
        waiting.complete(List.of());
    }

    private void serve() {
        var messages = new ArrayList<PushMessage>();
        synchronized (this) {
            if (waiting.isDone()) {
                return;
            }
            var due = visible.entrySet().stream()
                    .filter(one -> !one.getValue().isAfter(now))
                    .map(Map.Entry::getKey)
                    .limit(most)
                    .toList();
            for (var id : due) {
                visible.remove(id);
                messages.add(new PushMessage(
                        new MessageId(id),
                        new ReceiptHandle(id),
                        100,
                        () -> new PushMessage.Body("body", false),
                        () -> MessageMetadata.NONE,
                        List.of(),
                        Optional.empty(),
                        Instant.EPOCH,
                        now.plus(leased),
                        attempts.merge(id, 1, Integer::sum)));
            }
            if (!messages.isEmpty()) {
                leased = Duration.ofSeconds(20);
                most = 0; // Prevent another thread from serving the same request before it is completed below.
            }
        }
        if (!messages.isEmpty()) {
            waiting.complete(messages);
        }
    }

    @Override
    public Subscription subscription() {
        return subscription;
    }

    @Override
    public void attach(PushDelivery attached) {
        delivery = Optional.of(attached);
    }

    PushDelivery delivery() {
        return delivery.orElseThrow();
    }

    @Override
    public String topicOwner() {
        return "";
    }

    @Override
    public CompletionStage<List<PushMessage>> take(int mostNow, Duration lease) {
        var next = new CompletableFuture<List<PushMessage>>();
        synchronized (this) {
            if (!waiting.isDone()) {
                throw new IllegalStateException("it is being waited for messages already");
            }
            most = mostNow;
            waiting = next;
        }
        serve();
        return next;
    }

    @Override
    public CompletionStage<Void> delete(PushMessage message) {
        return settle(() -> deleted.add(message.id().value()));
    }

    @Override
    public CompletionStage<Void> postpone(PushMessage message, Duration delay) {
        return settle(() -> {
            postponed.add(delay);
            visible.put(message.id().value(), now.plus(delay));
        });
    }

    @Override
    public CompletionStage<Void> releaseUnattempted(PushMessage message) {
        return settle(() -> {
            attempts.merge(message.id().value(), -1, Integer::sum);
            visible.put(message.id().value(), now);
        });
    }

    @Override
    public CompletionStage<Void> releaseThrottled(PushMessage message) {
        return releaseUnattempted(message);
    }

    @Override
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public CompletionStage<Void> deadLetter(PushMessage message) {
        return settle(() -> givenUp.add(message.id().value()));
    }

    private CompletionStage<Void> settle(Runnable outcome) {
        synchronized (this) {
            outcome.run();
        }
        serve();
        return stored;
    }
}
