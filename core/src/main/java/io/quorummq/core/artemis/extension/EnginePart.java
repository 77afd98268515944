/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;

/**
 * A feature of the embedded broker, such as delayed messages or tracing, that has its own state or background work.
 * Parts are recreated each time the node becomes the leader, and are invoked in the order in which they are listed.
 */
public interface EnginePart extends AutoCloseable {
    /** Returns the Artemis plugins to register. By default this is the part itself, if it is a plugin. */
    default List<ActiveMQServerBasePlugin> plugins() {
        return this instanceof ActiveMQServerBasePlugin plugin ? List.of(plugin) : List.of();
    }

    /**
     * Returns the readers for this part's message journal records, keyed by record type. QuorumMQ's types count up from
     * 100, each belongs to one part, and an update must contain the record's complete state.
     */
    default Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of();
    }

    /** Returns the filter for a queue that this part owns, if that filter cannot be expressed as a selector string. */
    default Optional<Filter> filterOf(SimpleString queue) {
        return Optional.empty();
    }

    /**
     * Returns the page subscription for a queue that is being created: either the one that Artemis created or a wrapper
     * around it.
     */
    default PageSubscription pagesOf(QueueConfiguration queue, PageSubscription pages) {
        return pages;
    }

    /**
     * Called when a transaction is about to remove a message from its queue temporarily. The message returns when it is
     * due.
     */
    default void postponed(Transaction tx, Queue queue, MessageReference ref) throws Exception {}

    /**
     * Loads the part's remaining state. Queues, messages and records are available, but no message is being delivered
     * and no client is connected yet.
     */
    default void load() {}

    /**
     * Adds again the address settings that the part keeps beside the configured ones, because a reload has replaced all
     * of them. The settings are locked during the call, so it must not wait for other threads.
     */
    default void restoreAddressSettings() {}

    /** Starts the part's work, after the acceptors have opened. */
    default void start() {}

    /**
     * Stops the part's work just before the engine stops. Called without {@link #start} if the engine failed to start.
     */
    @Override
    default void close() {}
}
