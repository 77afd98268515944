/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.remote.QueueInfo;
import io.quorummq.core.remote.QueueReference;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionTarget;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Finds the dead-letter policies and subscriptions of one tenant that deliver to its queues. The methods without
 * {@code local} in their names include those on the tenant's other shards.
 */
public final class QueueReferences {
    private static final Comparator<QueueReference> BY_REFERRER =
            Comparator.comparing(QueueReference::referrer, String.CASE_INSENSITIVE_ORDER);

    private final Broker broker;
    private final CmqQueueService queues;

    QueueReferences(Broker broker, CmqQueueService queues) {
        this.broker = broker;
        this.queues = queues;
    }

    /** Answers {@link io.quorummq.core.remote.OtherShards#find} for a name that this shard owns. */
    public QueueInfo findLocal(QueueName name) {
        requireTarget(broker, name, "queueName");
        return infoOf(queues.names(broker).get(name));
    }

    /** Rejects a queue of this shard to which a dead-letter policy or a subscription cannot deliver. */
    static void requireTarget(Broker broker, QueueName name, String parameter) {
        broker.findQualified(name).ifPresent(queue -> {
            throw queue.invalidTarget(parameter);
        });
    }

    static QueueInfo infoOf(QueueRecord queue) {
        return new QueueInfo(
                queue.name(), queue.id(), queue.attributes().deadLetterQueue().isPresent());
    }

    /** Returns this shard's references to the queues, whether or not the caller may see them. */
    public List<QueueReference> localTo(Set<QueueName> targets) {
        return Stream.concat(policies(targets), subscriptions(targets)).toList();
    }

    /** Returns the references to a queue, whether or not the caller may see them. */
    public List<QueueReference> allTo(QueueName target) {
        var targets = Set.of(target);
        return Stream.concat(localTo(targets).stream(), queues.remote().referencesTo(targets).stream())
                .toList();
    }

    /** Deletes this shard's subscriptions that copy messages to a queue that another shard is about to delete. */
    public CompletionStage<Void> deleteLocalSubscriptionsOf(QueueName queue) {
        return queues.runSequentially(
                broker,
                () -> CompletableFuture.allOf(localSubscriptions()
                        .filter(subscription -> subscription.target() instanceof SubscriptionTarget.QueueTarget target
                                && target.queue().equals(queue))
                        .map(subscription ->
                                broker.topics().delete(subscription).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)));
    }

    /** Returns the dead-letter policies that name these queues, of the queues that the caller may see, ordered by name. */
    public List<QueueReference> visibleDeadLetterSources(Set<QueueName> targets) {
        return deadLetterSources(targets).stream()
                .filter(source -> source.isVisible()
                        .orElseGet(() -> queues.maySee(broker, new QueueName(queues.tenant(), source.referrer()))))
                .sorted(BY_REFERRER)
                .toList();
    }

    /** Returns the dead-letter policies that name these queues. */
    List<QueueReference> deadLetterSources(Set<QueueName> targets) {
        var remote = queues.remote().referencesTo(targets).stream()
                .filter(reference -> reference.kind() == QueueReference.Kind.DEAD_LETTERS_OF_QUEUE);
        return Stream.concat(policies(targets), remote).toList();
    }

    /**
     * Fails with 4000/10750 if the queue receives dead letters. Otherwise deletes its subscriptions on other shards,
     * which would create it again. The broker deletes those on this shard together with the queue.
     */
    void prepareDeletion(QueueName queue) {
        var target = Set.of(queue);
        requireNoDeadLetters(Stream.concat(policies(target), subscriptions(target)));
        var remote = queues.remote().referencesTo(target);
        requireNoDeadLetters(remote.stream());
        if (queues.part().isPresent()) {
            queues.management().requireRemovable(queue.value());
            if (!remote.isEmpty()) {
                queues.remote().deleteSubscriptionsOf(queue);
            }
            discardWaitingMessages(queue);
        }
    }

    /**
     * Discards the messages that other shards have confirmed for a queue that is about to be cleared or deleted. They
     * stay if something else at the address could get them too.
     */
    void discardWaitingMessages(QueueName queue) {
        if (queues.part().isPresent() && broker.isOnlyReceiver(queue)) {
            queues.remote().discardMessagesFor(queue);
        }
    }

    /** Discards this shard's messages for a queue that another shard is about to clear or delete. */
    public CompletionStage<OutboxFlushResult> discardLocalMessagesFor(QueueName queue) {
        return broker.discardWaiting(queue);
    }

    private static void requireNoDeadLetters(Stream<QueueReference> references) {
        references
                .filter(reference -> reference.kind() != QueueReference.Kind.SUBSCRIPTION)
                .findFirst()
                .ifPresent(reference -> {
                    throw CmqError.DEAD_LETTER_TARGET_IN_USE.because(
                            "queueName",
                            reference.target(),
                            "a queue that is not a dead-letter queue; this one receives the dead letters of "
                                    + reference.referrer());
                });
    }

    private Stream<QueueReference> policies(Set<QueueName> targets) {
        return targets.stream()
                .flatMap(target -> broker.deadLetterSourcesOf(target)
                        .map(queue -> new QueueReference(
                                QueueReference.Kind.DEAD_LETTERS_OF_QUEUE,
                                target,
                                queue.name().value(),
                                queue.id(),
                                broker.findQualified(queue.name()).map(found -> queues.maySee(broker, found.name())),
                                Optional.empty())))
                .sorted(BY_REFERRER);
    }

    private Stream<QueueReference> subscriptions(Set<QueueName> targets) {
        return localSubscriptions()
                .flatMap(subscription -> subscription.target().referencedQueue().stream()
                        .filter(targets::contains)
                        .map(target -> new QueueReference(
                                subscription.target() instanceof SubscriptionTarget.QueueTarget
                                        ? QueueReference.Kind.SUBSCRIPTION
                                        : QueueReference.Kind.DEAD_LETTERS_OF_SUBSCRIPTION,
                                target,
                                "subscription " + subscription.name() + " to topic " + subscription.topic(),
                                subscription.id(),
                                Optional.empty(),
                                Optional.of(new QueueReference.Subscriber(subscription.topic(), subscription.name())))))
                .sorted(BY_REFERRER);
    }

    private Stream<Subscription> localSubscriptions() {
        return broker.topics().subscriptions().stream();
    }
}
