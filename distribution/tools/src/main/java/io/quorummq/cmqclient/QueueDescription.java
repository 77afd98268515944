/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A queue's attributes and message counts as returned by the server, keyed by their CMQ names and in the server's
 * order.
 */
public record QueueDescription(Map<String, Object> members) {
    static QueueDescription of(CmqReply reply) {
        return new QueueDescription(reply.members());
    }

    /** Returns the number of messages that can be received now. */
    public long activeMessages() {
        return number("activeMsgNum");
    }

    /** Returns the number of messages that have been received but not deleted and are still invisible. */
    public long inactiveMessages() {
        return number("inactiveMsgNum");
    }

    /** Returns the number of messages whose delay has not expired. */
    public long delayedMessages() {
        return number("delayMsgNum");
    }

    /**
     * Returns when the next delayed message is due, to the second. The result is empty if there is none or the server
     * does not report it.
     */
    public Optional<Instant> nextDelayed() {
        return members.get("nextDelayedTime") instanceof Number seconds && seconds.longValue() > 0
                ? Optional.of(Instant.ofEpochSecond(seconds.longValue()))
                : Optional.empty();
    }

    /** Returns whether the given limit has not been set, in which case its reported value is not enforced. */
    public boolean isUnlimited(String name) {
        return members.get("unlimited") instanceof List<?> names && names.contains(name);
    }

    /** Returns a numeric attribute by its CMQ name. The response must contain it. */
    public long number(String name) {
        if (members.get(name) instanceof Number number) {
            return number.longValue();
        }
        throw new IllegalStateException(
                "the response has no numeric field " + name + "; its fields are " + members.keySet());
    }
}
