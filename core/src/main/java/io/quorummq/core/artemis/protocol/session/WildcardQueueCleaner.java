/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a wildcard queue that was auto-created for a producer. Its sends are rejected, but the queue would collect copies of the
 * messages of all matching queues. The request to create it is the same as a consumer's, so only the send reveals the mistake.
 */
final class WildcardQueueCleaner {
    private static final Logger LOG = LoggerFactory.getLogger(WildcardQueueCleaner.class);

    private final ActiveMQServer server;

    /** The ID of the connection for which each queue was created. */
    private final Map<Queue, Object> creators = Collections.synchronizedMap(new WeakHashMap<>());

    WildcardQueueCleaner(ActiveMQServer server) {
        this.server = server;
    }

    void afterCreate(ServerSession session, Queue queue) {
        if (queue.isAutoCreated() && queue.getRoutingType() == RoutingType.ANYCAST && isWildcard(queue.getAddress())) {
            creators.put(queue, session.getConnectionID());
        }
    }

    /** Deletes the queue of this name if the sender's connection has created it and it has never had a consumer. */
    void deleteIfUnused(ServerSession session, SimpleString name) {
        var queue = server.locateQueue(CompositeAddress.extractQueueName(name));
        if (queue == null
                || !creators.remove(queue, session.getConnectionID())
                || queue.getConsumerCount() > 0
                || queue.getConsumerRemovedTimestamp() > 0) {
            return;
        }
        try {
            server.destroyQueue(queue.getName(), null, true, false, false);
        } catch (Exception e) {
            LOG.warn("Failed to delete the wildcard queue {}, which a producer has created", queue.getName(), e);
        }
    }

    boolean isWildcard(SimpleString address) {
        var syntax = server.getConfiguration().getWildcardConfiguration();
        return syntax.isRoutingEnabled() && syntax.isWild(CompositeAddress.extractAddressName(address));
    }
}
