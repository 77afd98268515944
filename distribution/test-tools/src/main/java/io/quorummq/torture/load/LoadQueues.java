/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Creates the queues of the fault-injection test and counts their messages, using the CMQ
 * HTTP API.
 */
final class LoadQueues {
    static final String PREFIX = "torture-";
    /**
     * The queue that all protocols send to and receive from, with single messages, atomic batches, rollbacks, and
     * retries with a duplicate detection ID.
     */
    static final String SHARED = PREFIX + "shared";
    /**
     * The queue with one producer per protocol and a single consumer, which must receive each producer's messages in
     * order.
     */
    static final String ORDERED = PREFIX + "ordered";
    /** The queue for delayed messages. */
    static final String LATER = PREFIX + "later";
    /** The queue whose consumers let leases expire. */
    static final String LEASED = PREFIX + "leased";

    static final List<String> ALL = List.of(SHARED, ORDERED, LATER, LEASED);

    /** The dead-letter queue for messages that were delivered a thousand times. It must be empty at the end. */
    private static final String DEAD = PREFIX + "dead";

    /** The queue with ordered groups, which exists only if {@link #createGrouped} was called. */
    static final String GROUPED = PREFIX + "grouped";

    static final Duration GROUPED_LEASE = Duration.ofSeconds(3);
    static final Duration LEASE = Duration.ofSeconds(5);
    private static final String RECEIVES_MAX = "1000";

    private final CmqCaller caller;
    private final List<String> counted = new ArrayList<>(List.of(SHARED, ORDERED, LATER, LEASED, DEAD));

    LoadQueues(CmqCaller caller) {
        this.caller = caller;
    }

    /** Creates all queues, reusing those of an earlier load. */
    void create() throws Exception {
        caller.callIdempotent(cmq -> cmq.createQueue(DEAD, Map.of()));
        var attributes = Map.of(
                "visibilityTimeout",
                Long.toString(LEASE.toSeconds()),
                "deadLetterQueueName",
                DEAD,
                "policy",
                "0",
                "maxReceiveCount",
                RECEIVES_MAX);
        for (var queue : ALL) {
            caller.callIdempotent(cmq -> cmq.createQueue(queue, attributes));
        }
    }

    /** Creates the queue with ordered groups, and includes it in {@link #remainingMessages}. */
    void createGrouped() throws Exception {
        var attributes = Map.of("visibilityTimeout", Long.toString(GROUPED_LEASE.toSeconds()), "orderedGroups", "1");
        caller.callIdempotent(cmq -> cmq.createQueue(GROUPED, attributes));
        counted.add(GROUPED);
    }

    void allowHalfMessages() throws Exception {
        caller.callIdempotent(cmq -> cmq.setQueueAttributes(
                SHARED, Map.of("transaction", "1", "firstQueryInterval", "1", "maxQueryCount", "1000")));
    }

    /** Returns the visible, leased and delayed message counts of each non-empty queue. */
    Map<String, String> remainingMessages() throws Exception {
        var left = new TreeMap<String, String>();
        for (var queue : counted) {
            var counts = caller.call(cmq -> cmq.queueAttributes(queue));
            if (counts.activeMessages() + counts.inactiveMessages() + counts.delayedMessages() != 0) {
                left.put(
                        queue,
                        counts.activeMessages() + " visible, " + counts.inactiveMessages() + " leased, "
                                + counts.delayedMessages() + " delayed");
            }
        }
        return left;
    }

    /** Returns the total number of visible, leased and delayed messages in a queue. */
    static long messages(CmqCaller caller, String queue) throws Exception {
        var counts = caller.call(cmq -> cmq.queueAttributes(queue));
        return counts.activeMessages() + counts.inactiveMessages() + counts.delayedMessages();
    }
}
