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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the sends that the owner of a name would reject, by a copy of its rules that lasts a second or until they
 * {@linkplain RuleChanges change}. Only a copy that was fetched for the send itself can reject it. A send waits for a slow
 * owner. While the owner has no link, every send passes and waits in its outbox.
 */
final class RemoteTargets {
    static final int REMEMBERED_MAX = 10_000;
    static final Duration AGE_MAX = Duration.ofSeconds(1);

    /** A send that finds a copy of this age has it replaced in the background. */
    private static final Duration REFRESH_AGE = Duration.ofMillis(500);

    /** Longer than it takes to lose a link. It applies only to an owner that accepts requests and never responds. */
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(9);

    private static final Duration FORWARDING_MAX = Duration.ofSeconds(5);

    private final RemoteContext context;
    private final ProxyLinks links;

    private final Map<SendTarget.Key, Copy> copies = BoundedMap.lru(REMEMBERED_MAX);
    private final AtomicLong changes = new AtomicLong();

    /**
     * The owner's answer.
     *
     * @param changes how many changes had been announced when the owner was asked
     * @param admitted counts the messages that have passed the check, and is shared with the later copies
     * @param arrived how many of those had left this shard when the owner was asked
     */
    private record Copy(
            SendTarget target,
            boolean isAnswered,
            long receivedNanos,
            long changes,
            AtomicLong admitted,
            long arrived,
            AtomicBoolean isRefreshing) {
        /** Returns the most messages of this shard that the owner's count may lack. */
        long pending() {
            return admitted.get() - arrived;
        }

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
        if (copy == null || rejection(copy.target(), copy.pending(), message) != null) {
            copy = client.block(fetch(key));
        }
        var rejection = rejection(copy.target(), copy.pending(), message);
        if (rejection != null && rejection(copy.target(), 0, message) == null) {
            // A batch that is on its way counts both here and there.
            client.block(forwarded(CompositeAddress.extractAddressName(key.address())));
            copy = client.block(fetch(key));
            rejection = rejection(copy.target(), copy.pending(), message);
        }
        if (rejection != null) {
            throw rejection;
        }
        if (message != null) {
            copy.admitted().incrementAndGet();
            if (copy.isAnswered() && !OversizedMessagePlugin.isBridged(message)) {
                SendTarget.markAdmitted(message);
            }
        }
    }

    /** Also outdates the answers that are on their way. */
    void forgetAll() {
        changes.incrementAndGet();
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
        var target = SendTarget.parse(client.await(() -> links.with(
                context.owners().shardOf(key.address().toString()),
                owner -> owner.query(Frame.Operation.DESCRIBE_TARGET, key.values()))));
        return target.takesHalfMessages();
    }

    private boolean isOn(RemoteClient client) {
        return !client.isOnNetworkThread();
    }

    private @Nullable Copy recent(SendTarget.Key key) {
        var copy = copies.get(key);
        if (copy == null || copy.isOlderThan(AGE_MAX) || copy.changes() != changes.get()) {
            return null;
        }
        if (!copy.target().hasAddress() && !key.isMqtt()) {
            return null; // Its creation depends on settings and permissions, whose changes are not announced.
        }
        if (copy.isOlderThan(REFRESH_AGE) && !copy.isRefreshing().getAndSet(true)) {
            BackgroundTasks.logFailure(fetch(key), "fetching the rules of " + key.address());
        }
        return copy;
    }

    private CompletableFuture<Copy> fetch(SendTarget.Key key) {
        var address = CompositeAddress.extractAddressName(key.address()).toString();
        var earlier = copies.get(key);
        var admitted = earlier == null ? new AtomicLong() : earlier.admitted();
        var arrived = admitted.get() - context.outboxes().control().count(address);
        var announced = changes.get();
        return ask(key.address(), Frame.Operation.DESCRIBE_TARGET, key.values()).thenApply(answer -> {
            var target = answer.map(SendTarget::parse).orElse(SendTarget.UNKNOWN);
            var copy = new Copy(
                    target, answer.isPresent(), System.nanoTime(), announced, admitted, arrived, new AtomicBoolean());
            copies.put(key, copy);
            return copy;
        });
    }

    /**
     * Asks the owner of an address, and completes with an empty result if it is unavailable. The first link may have led to a
     * former leader, so only the loss of a second one shows that.
     */
    CompletableFuture<Optional<List<String>>> ask(
            SimpleString address, Frame.Operation operation, List<String> arguments) {
        Supplier<CompletableFuture<List<String>>> attempt = () ->
                links.with(context.owners().shardOf(address.toString()), owner -> owner.query(operation, arguments));
        return attempt.get()
                .exceptionallyCompose(lost -> attempt.get())
                .handle((answer, unavailable) -> Optional.ofNullable(answer))
                .completeOnTimeout(Optional.empty(), RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Completes when the messages that wait for an address have reached its owner, or with false if its outbox is stalled. */
    CompletableFuture<Boolean> forwarded(SimpleString address) {
        return context.outboxes().control().isForwardedWithin(address.toString(), FORWARDING_MAX);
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
