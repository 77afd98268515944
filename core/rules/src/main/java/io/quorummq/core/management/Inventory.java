/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.QueueRetryPolicy;
import io.quorummq.core.message.MessageId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A read-only view of the broker's current queues, topics and clients, restricted to what one caller may see. Each
 * method takes time proportional to the size of its result and does not read from disk.
 */
public interface Inventory {
    /** Returns the cluster time in milliseconds. */
    long now();

    /** Returns the queues ordered by name, excluding the broker's internal queues. */
    List<QueueSummary> queues();

    /** Returns those of the {@link #queues} that have exactly this name. A tenant's name can stand for two queues. */
    default List<QueueSummary> queuesNamed(String name) {
        return queues().stream().filter(queue -> queue.name().equals(name)).toList();
    }

    /** Returns the balance of one of the {@link #queues}, unless its stored messages are still being counted. */
    default Optional<QueueBalance> balance(String queue) {
        return Optional.empty();
    }

    /**
     * Returns the approximate stored size of the messages in one of the {@link #queues}. It is not among the counts,
     * because it takes time proportional to the queue's leased and delayed messages in memory.
     */
    default Optional<Long> storedBytes(String queue) {
        return Optional.empty();
    }

    /** Returns the retry policy that is in effect for a queue of any kind. */
    default Optional<QueueRetryPolicy> retryPolicy(String queue) {
        return Optional.empty();
    }

    /** Returns the retry policy that a queue would have without attributes of its own. */
    default Optional<QueueRetryPolicy> configuredRetryPolicy(String queue) {
        return Optional.empty();
    }

    /** Returns the number of unreadable messages in one of the {@link #queues}. */
    default Optional<Integer> quarantined(String queue) {
        return Optional.empty();
    }

    /** Returns the topics ordered by name. */
    List<TopicSummary> topics();

    /** Returns the one of the {@link #topics} that has exactly this name. */
    default Optional<TopicSummary> topic(String name) {
        return topics().stream().filter(topic -> topic.name().equals(name)).findAny();
    }

    /** Returns the connections of all protocols except CMQ's, oldest first. */
    List<ConnectionSummary> connections();

    /** Returns the consumers of a queue. Fails with 4440/10100 if no queue has exactly this name. */
    List<ConsumerSummary> consumers(String queue);

    /** Returns the combined counts of the {@link #queues} during the last hour, oldest first. */
    List<ActivityHistory.Sample> history();

    /** Returns the counts of one queue during the last hour. Fails as {@link #consumers} does. */
    List<ActivityHistory.Sample> history(String queue);

    /** Returns the configuration of an address, which need not exist. Fails with 4000/10461 if it is not visible. */
    AddressConfiguration configuration(String address);

    /** Returns the queues and addresses that the configuration declares or sends messages to, including missing ones. */
    Set<String> configuredNames();

    /**
     * The definition and statistics of a queue. Its {@code id} is empty unless the queue is visible to CMQ actions.
     *
     * @param retention the age at which the queue deletes a message, or zero if it does not
     */
    record QueueSummary(
            QueueDefinition definition,
            String id,
            boolean isGoverned,
            boolean isDurable,
            QueueStatistics counts,
            DeliveryStatus delivery,
            Duration retention) {
        public String name() {
            return definition.name();
        }
    }

    /**
     * A topic with the combined counts of all its subscriptions. Its {@code id} is empty unless the topic is visible to
     * CMQ actions.
     */
    record TopicSummary(String name, String id, int subscriptions, long published, QueueStatistics counts) {}

    /** The identity of a connected client and the time at which it connected, in milliseconds. */
    record ClientInfo(String user, String protocol, String remoteAddress, String clientId, long since) {
        /** Returns the text that a search for this client is matched against. */
        public String words() {
            return String.join(" ", user, protocol, remoteAddress, clientId);
        }
    }

    /**
     * A client connection with its numbers of open sessions, producers and consumers.
     *
     * @param sent the messages that the client has sent on this connection, including rejected and uncommitted ones
     * @param delivered the messages that were delivered to the client, including redeliveries
     */
    record ConnectionSummary(
            String id,
            ClientInfo peer,
            boolean isTls,
            int sessions,
            int producers,
            int consumers,
            long sent,
            long delivered) {}

    /**
     * A consumer and the number of unacknowledged messages that it holds. The IDs are empty for a consumer that
     * represents the HTTP requests of one user and host.
     *
     * @param lastAcknowledged when it last acknowledged or released a message, in milliseconds; 0 if it never has
     */
    record ConsumerSummary(
            String id,
            String connectionId,
            ClientInfo peer,
            String selector,
            long held,
            Optional<OldestMessage> oldest,
            long lastAcknowledged) {}

    /** A consumer's oldest unacknowledged message, and the time in milliseconds at which it became the oldest. */
    record OldestMessage(MessageId id, long since, boolean isStuck) {}
}
