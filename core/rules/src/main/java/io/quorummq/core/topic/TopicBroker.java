/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.Permission;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessagePolicyCheck;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The topic and subscription operations that the CMQ API needs from the broker that stores the topics. Stages complete
 * and fail like those of {@link io.quorummq.core.queue.Broker}, and no method blocks on storage.
 */
public interface TopicBroker {
    /**
     * Returns every topic that CMQ callers may see, including JMS and AMQP topics, ordered case-insensitively by name.
     */
    List<Topic> topics();

    /** Returns the topic with exactly this name, or else the one whose name differs only in case. */
    Optional<Topic> find(TopicName name);

    /** Returns the topic with exactly this name. */
    default Optional<Topic> findExact(TopicName name) {
        return find(name).filter(topic -> topic.name().equals(name));
    }

    /**
     * Returns the permission, by its name in broker.xml, that the credential lacks for this operation on the topic.
     * Returns an empty result if the operation is allowed.
     */
    Optional<String> missingPermission(String account, Permission permission, TopicName topic);

    /** Creates a topic. Fails with 4460/10550 if a topic with exactly this name was created in the meantime. */
    CompletionStage<Topic> create(
            TopicName name, String owner, int maxMessageBytes, FilterType filterType, boolean trace);

    /** Stores new attributes for a topic and completes with the updated topic. */
    CompletionStage<Topic> update(Topic topic, int maxMessageBytes, boolean trace);

    /** Deletes the topic at an address. Fails with 4000/10540 if it has a subscription of any protocol. */
    CompletionStage<Void> deleteTopic(String address);

    /** Returns the CMQ subscriptions of the topic, ordered by name. */
    List<Subscription> subscriptions(Topic topic);

    /** Returns the CMQ subscriptions of all topics, in no particular order. */
    List<Subscription> subscriptions();

    /** Creates a subscription, which from then on receives the messages that match its filter. */
    CompletionStage<Subscription> subscribe(
            Topic topic,
            SubscriptionName name,
            String creator,
            Optional<SubscriptionOwner> owner,
            SubscriptionTarget target,
            SubscriptionFilter filter);

    SubscriptionOwners owners();

    /**
     * Stores the subscription with this filter and target. The new target must be of the same kind, and it also
     * receives the messages that have not been pushed yet.
     */
    CompletionStage<Subscription> update(
            Subscription subscription, SubscriptionTarget target, SubscriptionFilter filter);

    /** Deletes a subscription and the messages that it has not pushed yet. */
    CompletionStage<Void> delete(Subscription subscription);

    /** Returns how many messages of the subscription have not been delivered yet. */
    long count(Subscription subscription);

    /** Returns the health of the subscription's endpoint, or an empty result unless it is an HTTP endpoint. */
    Optional<PushStatus> pushStatus(Subscription subscription);

    /**
     * Ends the pause of an HTTP subscription and the retry delays of its messages, and completes with the number of
     * those messages. The early retry does not use up one of their attempts.
     */
    CompletionStage<Long> retry(Subscription subscription);

    /** Returns how many messages of the topic its subscribers, including JMS subscribers, have not consumed yet. */
    long count(Topic topic);

    /**
     * Returns whether the counts of the topic and its subscriptions are provisional, because their messages are still
     * being counted after a start. If so, they are counted next.
     */
    boolean isCounting(TopicName topic);

    /**
     * Atomically gives every subscription, including JMS subscriptions, a copy of each message that matches its filter.
     * Fails with 6030/10650 if the topic has no subscription, with 6030/10730 if a message matches no filter, and with
     * the errors of {@link io.quorummq.core.queue.Broker#send} if a queue has no capacity.
     */
    CompletionStage<List<MessageId>> publish(Topic topic, List<PublishedMessage> messages);

    /**
     * Works like {@link #publish}, unless the topic has already seen the id. In that case it stores nothing and
     * completes with the same message ids once the first publish is durable. A failed publish does not use up the id.
     */
    CompletionStage<List<MessageId>> publishOnce(Topic topic, List<PublishedMessage> messages, DeduplicationId id);

    /** Returns the message policies, which must see each message before it is published. */
    default MessagePolicyCheck policies() {
        return MessagePolicyCheck.NONE;
    }
}
