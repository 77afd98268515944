/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.activemq.command.MessageId;

/**
 * The first and the last message that an OpenWire application has received, as indexes into its unacknowledged messages.
 *
 * <p>A client may let urgent messages overtake prefetched ones, and does not tell the broker. Either way, a message never
 * overtakes one of the same or a higher priority.
 */
record OpenWireRange(List<Delivery> held, int first, int last) {
    private static final int PRIORITY_MAX = 9;

    /** Returns the messages that Artemis would acknowledge, or none if the range is reversed. */
    List<Delivery> inDeliveryOrder() {
        return first <= last ? held.subList(first, last + 1) : List.of();
    }

    /** Returns the last message and those that it cannot have overtaken, from the first one on if that is held. */
    List<Delivery> upToLast() {
        return IntStream.rangeClosed(Math.max(0, first), last)
                .filter(i -> i == last || precedes(i, last))
                .mapToObj(held::get)
                .toList();
    }

    /**
     * Returns the messages that the application has received in every possible order.
     *
     * @param count the number of messages in this range
     * @param unidentified the number of messages that earlier ranges covered and that are still held
     */
    Received received(int count, int unidentified) {
        var certain = new BitSet();
        var possible = new ArrayList<Integer>();
        for (var i = 0; i < held.size(); i++) {
            if (i == first || i == last) {
                certain.set(i);
            } else if (precedes(i, first)) {
                certain.set(i, unidentified > 0);
            } else if (precedes(i, last)) {
                certain.set(i);
            } else if (!precedes(last, i)) {
                possible.add(i);
            }
        }
        var missing = count + unidentified - certain.cardinality();
        if (missing < 0 || missing > possible.size() || precedes(last, first)) {
            // Priorities do not explain the order, for example after a non-blocking redelivery.
            var known = missing < 0 ? IntStream.of(first, last).distinct() : certain.stream();
            // The count may include a message that is no longer held, so it does not vouch for those after the last.
            var isAll = count == held.size()
                    && (precedes(last, first) || IntStream.range(0, count).noneMatch(i -> precedes(last, i)));
            return new Received(isAll ? held : known.mapToObj(held::get).toList(), 0);
        }
        // A message was received if too few remain without it and those that cannot overtake it.
        var laterByPriority = new int[PRIORITY_MAX + 1];
        for (var i = possible.size() - 1; i >= 0; i--) {
            var priority = held.get(possible.get(i)).priority;
            laterByPriority[priority]++;
            var blocked = Arrays.stream(laterByPriority, 0, priority + 1).sum();
            certain.set(possible.get(i), possible.size() - blocked < missing);
        }
        var messages = certain.stream()
                .filter(i -> !held.get(i).mayBeRejected || i == first || i == last || precedes(first, i))
                .mapToObj(held::get)
                .toList();
        return new Received(messages, count + unidentified - messages.size());
    }

    private boolean precedes(int one, int other) {
        return one < other && held.get(one).priority >= held.get(other).priority;
    }

    /** @param unidentified how many of the other held messages the application has received */
    record Received(List<Delivery> messages, int unidentified) {}

    /** A message that was sent to a consumer. Only the commands of its connection change the flags. */
    static final class Delivery {
        final MessageId id;
        final long consumer;
        final long position;
        final int priority;

        /** Whether a range in a transaction has started with this message. */
        boolean startsTransactedRange;

        /** Whether the client may have asked to dead-letter this message. */
        boolean mayBeRejected;

        /** The delivery count, including the redeliveries within the client. */
        int count;

        Delivery(MessageId id, long consumer, long position, int priority) {
            this.id = id;
            this.consumer = consumer;
            this.position = position;
            this.priority = Math.clamp(priority, 0, PRIORITY_MAX);
        }
    }
}
