/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.part;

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
 * A part of the engine that keeps or does something of its own. It is made anew for each leadership, and takes its turn after those
 * that are listed before it.
 */
public interface EnginePart extends AutoCloseable {
    /** What Artemis calls when something happens: the part itself, where it is a plugin. */
    default List<ActiveMQServerBasePlugin> plugins() {
        return this instanceof ActiveMQServerBasePlugin plugin ? List.of(plugin) : List.of();
    }

    /**
     * What reads its records of the message journal, by their types. Types of ours count up from 100, each belongs to one part, and an
     * update holds all that its record says.
     */
    default Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of();
    }

    /** What decides which messages this queue gets, if it is a queue of the part's own whose filter is no text. */
    default Optional<Filter> filterOf(SimpleString queue) {
        return Optional.empty();
    }

    /** How a queue, which is being made, reads its pages: by what Artemis made for it, or by something around that. */
    default PageSubscription pagesOf(QueueConfiguration queue, PageSubscription pages) {
        return pages;
    }

    /** The message, which this transaction is about to remove from its queue, comes to it once more when it is due. */
    default void postponed(Transaction tx, Queue queue, MessageReference ref) throws Exception {}

    /** Loads what it has stored otherwise: queues, messages and records are there, but no message moves and no client is let in yet. */
    default void load() {}

    /** Begins its work; clients have been let in. */
    default void start() {}

    /** Ends its work, right before the engine stops. Called without {@link #start} if the engine did not start. */
    @Override
    default void close() {}
}
