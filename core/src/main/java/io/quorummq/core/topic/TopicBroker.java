/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.Permission;
import io.quorummq.core.message.MessageId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * What the CMQ rules need of the broker that keeps the topics. Stages complete and fail as those of {@link
 * io.quorummq.core.queue.Broker} do, and no method blocks on storage.
 */
public interface TopicBroker {
    /** Every topic that CMQ callers may see, ordered by name without regard to case: those of JMS and AMQP too. */
    List<Topic> topics();

    /** The topic of exactly this name, else the one that differs from it in case alone. */
    Optional<Topic> find(TopicName name);

    /** What the credential of this id lacks to do this with a topic, as broker.xml calls it; empty if it may. */
    Optional<String> lacking(String account, Permission permission, TopicName topic);

    /** Creates a topic; fails with 4460/10550 if one of exactly this name has come up meanwhile. */
    CompletionStage<Topic> create(
            TopicName name, String owner, int maxMessageBytes, FilterType filterType, boolean trace);

    /** Stores a topic in place of the one of its name, and completes with it as it is known from now on. */
    CompletionStage<Topic> update(Topic topic, int maxMessageBytes, boolean trace);

    /** Deletes a topic that has no subscription; fails with 4000/10540 if there is one, be it of JMS. */
    CompletionStage<Void> delete(Topic topic);

    /** The subscriptions of CMQ callers to this topic, ordered by name. */
    List<Subscription> subscriptions(Topic topic);

    /** Creates a subscription, which gets what its filter matches from then on. */
    CompletionStage<Subscription> subscribe(
            Topic topic, SubscriptionName name, String owner, Target target, SubscriptionFilter filter);

    /** Replaces filter and target of a subscription, the latter by one of its kind; what it has not pushed yet goes there. */
    CompletionStage<Subscription> update(Subscription subscription, Target target, SubscriptionFilter filter);

    /** Ends a subscription, and deletes what was not pushed yet. */
    CompletionStage<Void> delete(Subscription subscription);

    /** How many messages of the subscription were not pushed yet. */
    long count(Subscription subscription);

    /** How many messages of the topic were not taken yet by one of its subscribers, be it of JMS. */
    long count(Topic topic);

    /**
     * Gives every subscription, be it of JMS, a copy of each message that its filter matches: all in one atomic step. Refuses with
     * 6030/10650 when the topic has no subscription, with 6030/10730 when no filter matches one of the messages, and with what {@link
     * io.quorummq.core.queue.Broker#send} says of a queue that has no room.
     */
    CompletionStage<List<MessageId>> publish(Topic topic, List<PublishedMessage> messages);
}
