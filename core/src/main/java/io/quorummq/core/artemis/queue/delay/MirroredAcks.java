/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The acknowledgements from a mirror's source that may refer to delayed messages. Artemis looks only at the messages
 * that are ready for delivery, and discards an acknowledgement within a second. Here it is kept until one search of the
 * delayed messages has run from start to end, so that many acknowledgements share a search.
 */
public final class MirroredAcks {

    private static final Logger LOG = LoggerFactory.getLogger(MirroredAcks.class);

    private static final int PENDING_MAX = 200_000;

    private final ActiveMQServer server;

    /** Maps each acknowledgement to the number of searches that had begun when it arrived. */
    private final Map<Ack, Long> pending = new ConcurrentHashMap<>();

    /** Null until the first acknowledgement, because the server has no id before it starts. */
    private volatile @Nullable MirrorIds ids;

    private long searches;
    private boolean hasOverflowed;

    /** An acknowledgement for the message that has this id on the broker where it originated. */
    private record Ack(long queueId, String brokerId, long messageId) {}

    MirroredAcks(ActiveMQServer server) {
        this.server = server;
    }

    /** Schedules the deletion of the delayed message with this id, if there is one. */
    public synchronized void add(long queueId, String brokerId, long messageId) {
        if (ids == null) {
            ids = new MirrorIds(server);
        }
        if (pending.size() < PENDING_MAX) {
            pending.put(new Ack(queueId, brokerId, messageId), searches);
        } else if (!hasOverflowed) {
            hasOverflowed = true;
            LOG.warn(
                    "Ignoring acknowledgements from a mirror because {} are already pending; delayed messages that"
                            + " were removed at the source may stay on this broker",
                    PENDING_MAX);
        }
    }

    /** Discards an acknowledgement that Artemis has applied in a later attempt. */
    public void remove(long queueId, String brokerId, long messageId) {
        pending.remove(new Ack(queueId, brokerId, messageId));
    }

    /** Returns whether the source has removed the message from the queue. */
    public boolean contains(long queueId, Message message) {
        var known = ids;
        if (known == null || pending.isEmpty()) {
            return false;
        }
        var brokerId = Objects.requireNonNullElse(known.getServerID(message), known.getDefaultNodeID());
        return pending.containsKey(new Ack(queueId, brokerId, known.getID(message)));
    }

    /** Discards the acknowledgements that the previous search has covered, and returns the queues of the others. */
    synchronized Set<Long> beginSearch() {
        pending.values().removeIf(arrival -> arrival < searches);
        searches++;
        hasOverflowed = false;
        return pending.keySet().stream().map(Ack::queueId).collect(Collectors.toSet());
    }
}
