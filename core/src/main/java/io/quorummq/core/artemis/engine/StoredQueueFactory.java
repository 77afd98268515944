/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.message.selector.StoredFilter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.QueueFactory;

/**
 * Creates the queues that the engine loads, and parses their filters. Artemis' loader would do that itself, and stop the
 * engine at the first one that it cannot parse.
 */
final class StoredQueueFactory implements QueueFactory {
    private final QueueFactory queues;
    private final DisabledRoutes disabled;
    private final Map<Long, SimpleString> filters = new ConcurrentHashMap<>();

    StoredQueueFactory(QueueFactory queues, DisabledRoutes disabled) {
        this.queues = queues;
        this.disabled = disabled;
    }

    /** Removes the filter from a stored queue before Artemis' loader sees it. */
    void takeFilterOf(QueueConfiguration stored) {
        var text = stored.getFilterString();
        // The loader recognizes the placeholder queue of a topic by its filter.
        if (text != null && !text.isEmpty() && !Filter.GENERIC_IGNORED_FILTER.contentEquals(text)) {
            filters.put(stored.getId(), text);
            stored.setFilterString((SimpleString) null);
        }
    }

    @Override
    public Queue createQueueWith(QueueConfiguration config, PagingManager paging, Filter parsed) throws Exception {
        var text = filters.remove(config.getId());
        if (text == null) {
            return queues.createQueueWith(config, paging, parsed);
        }
        config.setFilterString(text);
        var filter = StoredFilter.load(
                text,
                failure -> disabled.disableFilter(config, failure),
                () -> disabled.takesUnfiltered(config.getName()));
        if (!(filter instanceof StoredFilter)) {
            return queues.createQueueWith(config, paging, filter);
        }
        // The page subscription keeps the first filter, and a disabled one would hide its messages from browsers.
        var queue = queues.createQueueWith(config, paging, FilterImpl.createFilter("TRUE"));
        queue.setFilter(filter);
        return queue;
    }

    @Override
    public void setPostOffice(PostOffice postOffice) {
        queues.setPostOffice(postOffice);
    }
}
