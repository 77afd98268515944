/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** One case of the test matrix, which has its own queue. */
record MatrixCase(MatrixAction action, QueueOrigin origin, MessageState state) {
    private static final int MESSAGES = 3;

    String queue() {
        return (action.name() + "-" + origin + "-" + state)
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    String address() {
        return origin.isQualified() ? queue() + "-address" : queue();
    }

    /** Returns the other queue of the address, which gets the same messages and must keep them. */
    Optional<String> sibling() {
        return origin.isQualified() ? Optional.of(queue() + "-sibling") : Optional.empty();
    }

    /** Returns the bodies that are sent to the queue before the action. */
    List<String> sent() {
        return IntStream.rangeClosed(1, MESSAGES)
                .mapToObj(number -> state.body(queue() + "#" + number))
                .toList();
    }

    /**
     * Returns the bodies that are expected after the action, in order.
     *
     * @param stored whether the clients' sends were confirmed as stored
     */
    List<String> expectedRemaining(boolean stored) {
        if (state != MessageState.UNCOMMITTED) {
            return action.effect().expectedRemaining(state, sent());
        }
        return ExpectedEffect.joined(action.effect().expectedRemaining(state, List.of()), stored ? sent() : List.of());
    }

    /**
     * Returns whether the queue no longer exists after the action. A queue declared in {@code broker.xml} is re-created
     * at each start.
     */
    boolean isDeleted() {
        return action.effect() == ExpectedEffect.DELETED && origin != QueueOrigin.BROKER_XML && !origin.isQualified();
    }

    @Override
    public String toString() {
        return action.name() + " on a queue of " + origin + " with messages " + state;
    }
}
