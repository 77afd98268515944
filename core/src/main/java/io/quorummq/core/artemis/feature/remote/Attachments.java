/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.ActiveMQQueueMaxConsumerLimitReached;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.utils.CompositeAddress;

/** Keeps one proxy attached to the owners of its queue, through their failovers and splits. It is used on the feed's executor. */
final class Attachments {
    private static final Duration RETRY_PERIOD = Duration.ofMillis(250);
    private static final Duration MISSING_QUEUE_PERIOD = Duration.ofSeconds(1);

    private final RemoteContext context;
    private final RemoteClient client;
    private final ConsumerRequest request;
    private final ProxyQueue queue;
    private final ProxyFeed feed;
    private List<Attachment> attached = List.of();
    private boolean isNonDestructive;
    private boolean isClosed;

    Attachments(RemoteClient client, ConsumerRequest request, ProxyQueue queue, ProxyFeed feed) {
        this.context = client.context();
        this.client = client;
        this.request = request;
        this.queue = queue;
        this.feed = feed;
    }

    /** Returns the real consumers. There are none while an owner is unavailable. */
    List<Attachment> all() {
        return attached;
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean isNonDestructive() {
        return isNonDestructive;
    }

    boolean areAtEnd() {
        return !attached.isEmpty() && attached.stream().allMatch(Attachment::isAtEnd);
    }

    /** Makes one attempt to create a real consumer on each owner. May be called on any thread. */
    CompletableFuture<Void> attach(boolean mayCreate) {
        return client.queues().placeConsumer(request.queue(), mayCreate).thenCompose(place -> {
            // A new subscription must not get what the client has published before.
            var isNew = !place.ifMissing().isEmpty() && CompositeAddress.isFullyQualified(request.queue());
            var sent = request.isBrowser() || isNew
                    ? client.earlierSends(place.address())
                    : CompletableFuture.<Void>completedFuture(null);
            return sent.thenCompose(done -> attach(place));
        });
    }

    private CompletableFuture<Void> attach(QueueLocator.Placement place) {
        var attempts = place.shards().stream()
                .map(shard -> client.shared()
                        .links()
                        .with(shard, owner -> attach(owner, place.ifMissing()))
                        .exceptionallyCompose(failure -> unlessMoved(shard, place.address(), failure)))
                .toList();
        var result = new CompletableFuture<Void>();
        BackgroundTasks.whenDone(
                CompletableFuture.allOf(attempts.toArray(CompletableFuture[]::new)),
                (done, failure) -> feed.execute(() -> {
                    var created = attempts.stream()
                            .filter(attempt -> !attempt.isCompletedExceptionally())
                            .map(CompletableFuture::join)
                            .toList();
                    var parts = created.stream().map(Map.Entry::getKey).toList();
                    var lost = parts.stream()
                            .filter(part ->
                                    part.isQueueDeleted() || part.owner().link().isClosed())
                            .map(part -> part.owner().link())
                            .findAny();
                    if (failure != null || lost.isPresent() || isClosed) {
                        parts.forEach(part ->
                                BackgroundTasks.logFailure(part.detach(), "closing a consumer on another shard"));
                        result.completeExceptionally(
                                failure != null
                                        ? failure
                                        : ShardUnavailableException.of(
                                                lost.map(Link::peer).orElse(context.shard())));
                        return;
                    }
                    onAttached(parts, created.get(0).getValue());
                    result.complete(null);
                }));
        return result;
    }

    /** Fails with the owner's error, unless a split has moved the queue since it was found. */
    private <T> CompletableFuture<T> unlessMoved(int shard, SimpleString address, Throwable failure) {
        var failed = CompletableFuture.<T>failedFuture(failure);
        return FutureFailure.cause(failure) instanceof ActiveMQNonExistentQueueException
                ? client.queues().confirmOwner(shard, address).thenCompose(confirmed -> failed)
                : failed;
    }

    private CompletableFuture<Map.Entry<Attachment, QueueConfiguration>> attach(ProxyLink owner, String ifMissing) {
        var attachment = new Attachment(feed, owner, context.nextNumber());
        var number = owner.introduce(client);
        owner.add(attachment);
        return owner.call(call -> new Frame.Attach(
                        call,
                        number,
                        attachment.number(),
                        request.queue().toString(),
                        Objects.toString(request.selector(), ""),
                        request.priority(),
                        request.isBrowser(),
                        ifMissing))
                .whenComplete((values, failure) -> {
                    if (failure != null) {
                        owner.remove(attachment);
                    }
                })
                .thenApply(values -> Map.entry(attachment, QueueConfiguration.fromJSON(values.get(0))));
    }

    private void onAttached(List<Attachment> parts, QueueConfiguration real) {
        attached = parts;
        isNonDestructive = Boolean.TRUE.equals(real.isNonDestructive());
        queue.copySettingsOf(real);
        client.queues().remember(real);
        feed.prompt();
        if (context.server().getConfiguration().getWildcardConfiguration().isWild(real.getAddress())) {
            watchShards(parts);
        }
    }

    /** A wildcard may have been attached just before this shard learned of a split that adds to its owners. */
    private void watchShards(List<Attachment> parts) {
        context.after(
                MISSING_QUEUE_PERIOD,
                () -> feed.execute(() -> {
                    if (!attached.equals(parts)) {
                        return;
                    }
                    var shards = parts.stream()
                            .map(part -> part.owner().link().peer())
                            .toList();
                    if (shards.equals(
                            context.owners().shardsMatching(queue.getAddress().toString()))) {
                        watchShards(parts);
                    } else {
                        client.drainAndDisconnect("a split has changed the shards of " + queue.getAddress());
                    }
                }));
    }

    /** Attaches in the background, for as long as it takes. May be called on any thread. */
    void attachEventually() {
        BackgroundTasks.whenDone(
                attach(false),
                (done, failure) -> feed.execute(() -> {
                    if (failure == null || isClosed) {
                        return;
                    }
                    var cause = FutureFailure.cause(failure);
                    if (cause instanceof ActiveMQNonExistentQueueException) {
                        onQueueMissing();
                    } else if (cause instanceof ShardUnavailableException
                            || cause instanceof ActiveMQQueueMaxConsumerLimitReached) {
                        // The owner may not have noticed yet that this consumer's predecessor is gone.
                        attachAfter(RETRY_PERIOD);
                    } else {
                        context.after(
                                MISSING_QUEUE_PERIOD,
                                () -> client.disconnect("its consumer of queue " + request.queue()
                                        + " cannot be restored: " + cause.getMessage()));
                    }
                }));
    }

    private void attachAfter(Duration delay) {
        context.after(
                delay,
                () -> feed.execute(() -> {
                    if (!isClosed) {
                        attachEventually();
                    }
                }));
    }

    /** A core client would not tell its application, so its consumer waits for a new queue, as it does on one shard. */
    private void onQueueMissing() {
        if (client.isCore() && !request.isBrowser()) {
            attachAfter(MISSING_QUEUE_PERIOD);
        } else {
            feed.reportDeletion();
        }
    }

    void onQueueDeleted(Attachment source) {
        source.onQueueDeleted();
        if (attached.contains(source)) {
            var _ = detach();
            onQueueMissing();
        }
    }

    /** The client notices nothing, unless it has a message that the owner's next leader will deliver again. */
    void onLinkLost(Attachment source) {
        if (!attached.contains(source)) {
            return;
        }
        var _ = detach();
        if (source.hasUnsettled() || request.isBrowser() || isNonDestructive || !queue.isDurable()) {
            client.drainAndDisconnect("shard " + source.owner().link().peer() + " of its queue " + queue.getName()
                    + " has become unavailable");
        } else {
            attachAfter(RETRY_PERIOD);
        }
    }

    private CompletableFuture<?> detach() {
        var responses = attached.stream().map(Attachment::detach).toList();
        attached = List.of();
        feed.discardWaiting();
        return Futures.allOf(responses);
    }

    /** Completes when the owners have closed their consumers or are unavailable. */
    CompletableFuture<?> close() {
        isClosed = true;
        return detach();
    }
}
