/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.cmqclient.CmqRefusal;
import io.quorummq.core.CmqError;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The queues of a load, made and counted by CMQ's HTTP API. */
final class Queues {
    static final String PREFIX = "torture-";
    /** All protocols send and take: single messages, several together, some withdrawn, some repeated with a duplicate id. */
    static final String SHARED = PREFIX + "shared";
    /** A producer for each protocol, and one consumer alone: what each has sent comes in its order. */
    static final String ORDERED = PREFIX + "ordered";
    /** Delayed messages. */
    static final String LATER = PREFIX + "later";
    /** Consumers let leases end. */
    static final String LEASED = PREFIX + "leased";

    static final List<String> ALL = List.of(SHARED, ORDERED, LATER, LEASED);

    /** Where a message would go that was handed out a thousand times, and must not be in the end. */
    private static final String DEAD = PREFIX + "dead";

    static final Duration LEASE = Duration.ofSeconds(5);
    private static final String RECEIVES_MAX = "1000";

    private final CmqCaller caller;

    Queues(CmqCaller caller) {
        this.caller = caller;
    }

    /** Makes all of them; those of an earlier load are used again. */
    void create() throws Exception {
        caller.make(cmq -> cmq.createQueue(DEAD, Map.of()));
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
            caller.make(cmq -> cmq.createQueue(queue, attributes));
        }
    }

    /** Answers whether the shared queue takes them: not while nodes of the first release are in the cluster. */
    boolean allowHalfMessages() throws Exception {
        try {
            caller.make(cmq -> cmq.setQueueAttributes(
                    SHARED, Map.of("transaction", "1", "firstQueryInterval", "1", "maxQueryCount", "1000")));
        } catch (CmqRefusal refusal) {
            if (refusal.moduleCode() != CmqError.PARAMETERS_ERROR.moduleCode()) {
                throw refusal;
            }
        }
        return caller.call(cmq -> cmq.queueAttributes(SHARED)).members().containsKey("transaction");
    }

    /** What each queue counts, visible, received or delayed; without those that count none. */
    Map<String, String> left() throws Exception {
        var left = new TreeMap<String, String>();
        for (var queue : List.of(SHARED, ORDERED, LATER, LEASED, DEAD)) {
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

    /** How many messages a queue counts, visible, leased and delayed. */
    static long messages(CmqCaller caller, String queue) throws Exception {
        var counts = caller.call(cmq -> cmq.queueAttributes(queue));
        return counts.activeMessages() + counts.inactiveMessages() + counts.delayedMessages();
    }
}
