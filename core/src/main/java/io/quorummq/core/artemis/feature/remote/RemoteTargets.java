/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.feature.outbox.SendTarget;
import io.quorummq.core.artemis.queue.send.BodySizeRule;
import io.quorummq.core.artemis.queue.send.OversizedMessagePlugin;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.memory.BoundedMap;
import io.quorummq.core.queue.SendRules;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the sends that the owner of a name would reject, by a recent copy of its rules. Only a copy that was fetched for
 * the send itself can reject it. While the owner does not respond, every send passes and waits in its outbox.
 */
final class RemoteTargets {
    private static final int REMEMBERED_MAX = 10_000;
    private static final Duration AGE_MAX = Duration.ofSeconds(1);

    /** A send that finds a copy of this age has it replaced in the background. */
    private static final Duration REFRESH_AGE = Duration.ofMillis(500);

    private static final Duration RESPONSE_MAX = Duration.ofMillis(750);

    private final RemoteContext context;
    private final ProxyLinks links;

    private final Map<SendTarget.Key, Copy> copies = BoundedMap.lru(REMEMBERED_MAX);

    /**
     * The owner's answer.
     *
     * @param pending the most messages of this shard that its count may lack
     */
    private record Copy(SendTarget target, long receivedNanos, AtomicLong pending, AtomicBoolean isRefreshing) {
        boolean isOlderThan(Duration age) {
            return Poller.SYSTEM.since(receivedNanos).compareTo(age) >= 0;
        }
    }

    RemoteTargets(RemoteContext context, ProxyLinks links) {
        this.context = context;
        this.links = links;
    }

    /** Rejects a message, or without one a producer whose destination is missing. */
    void check(RemoteClient client, SendTarget.Key key, @Nullable Message message) throws Exception {
        if (!isOn(client)) {
            return;
        }
        var copy = recent(key);
        if (copy == null || rejection(copy.target(), copy.pending().get(), message) != null) {
            copy = client.block(fetch(key));
        }
        var rejection = rejection(copy.target(), copy.pending().get(), message);
        if (rejection != null && rejection(copy.target(), 0, message) == null) {
            // A batch that is on its way counts both here and there.
            client.block(client.earlierSends(CompositeAddress.extractAddressName(key.address())));
            copy = client.block(fetch(key));
            rejection = rejection(copy.target(), copy.pending().get(), message);
        }
        if (rejection != null) {
            throw rejection;
        }
        if (message != null) {
            copy.pending().incrementAndGet();
        }
    }

    Optional<SendRules> rulesOf(RemoteClient client, SendTarget.Key key) throws Exception {
        return isOn(client) ? client.block(fetch(key)).target().rules() : Optional.empty();
    }

    /** Returns the target if it is missing and cannot be created. */
    Optional<SendTarget> findMissing(RemoteClient client, SendTarget.Key key) throws Exception {
        if (!isOn(client)
                || Optional.ofNullable(recent(key))
                        .filter(copy -> !isMissing(copy.target()))
                        .isPresent()) {
            return Optional.empty();
        }
        return Optional.of(client.block(fetch(key)).target()).filter(RemoteTargets::isMissing);
    }

    /** Waits for the owner, because a half message that passed through an outbox would be delivered at once. */
    boolean takesHalfMessages(RemoteClient client, SendTarget.Key key) throws Exception {
        var copy = recent(key);
        if (copy != null && copy.target().takesHalfMessages()) {
            return true;
        }
        var target = SendTarget.parse(client.await(
                () -> links.with(shardOf(key), owner -> owner.query(Frame.Operation.DESCRIBE_TARGET, key.values()))));
        return target.takesHalfMessages();
    }

    private boolean isOn(RemoteClient client) {
        return context.mayQuery() && !client.isOnNetworkThread();
    }

    private @Nullable Copy recent(SendTarget.Key key) {
        var copy = copies.get(key);
        if (copy == null || copy.isOlderThan(AGE_MAX)) {
            return null;
        }
        if (copy.isOlderThan(REFRESH_AGE) && !copy.isRefreshing().getAndSet(true)) {
            BackgroundTasks.logFailure(fetch(key), "fetching the rules of " + key.address());
        }
        return copy;
    }

    private CompletableFuture<Copy> fetch(SendTarget.Key key) {
        var address = CompositeAddress.extractAddressName(key.address()).toString();
        var earlier = copies.get(key);
        var admitted = earlier == null ? new AtomicLong() : earlier.pending();
        var notWaiting = admitted.get() - context.outboxes().control().count(address);
        return links.withUnlessStalled(
                        shardOf(key), owner -> owner.query(Frame.Operation.DESCRIBE_TARGET, key.values()))
                .thenApply(SendTarget::parse)
                .exceptionally(unavailable -> SendTarget.UNKNOWN)
                .completeOnTimeout(SendTarget.UNKNOWN, RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(target -> {
                    var pending = new AtomicLong(admitted.get() - notWaiting);
                    var copy = new Copy(target, System.nanoTime(), pending, new AtomicBoolean());
                    copies.put(key, copy);
                    return copy;
                });
    }

    private int shardOf(SendTarget.Key key) {
        return context.owners().shardOf(key.address().toString());
    }

    private static boolean isMissing(SendTarget target) {
        return target.state() == SendTarget.State.MISSING || target.state() == SendTarget.State.DENIED;
    }

    private static @Nullable ActiveMQException rejection(SendTarget target, long pending, @Nullable Message message) {
        return switch (target.state()) {
            case MISSING -> new ActiveMQNonExistentQueueException(target.reason());
            case DENIED -> new ActiveMQSecurityException(target.reason());
            case FULL -> message == null ? null : new ActiveMQAddressFullException(target.reason());
            case OPEN -> message == null ? null : breachOfRules(target, pending, message);
        };
    }

    private static @Nullable ActiveMQException breachOfRules(SendTarget target, long pending, Message message) {
        try {
            target.rules().ifPresent(rules -> {
                // A bridge would repeat a rejected message without end, so the owner dead-letters it.
                if (!OversizedMessagePlugin.isBridged(message)) {
                    BodySizeRule.check(rules, message);
                }
                rules.checkCapacity(target.messages() + pending, 1);
            });
            return null;
        } catch (CmqException breach) {
            return SendRejectedException.forLimit(breach);
        }
    }
}
