/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.util.List;
import java.util.stream.Stream;

/**
 * The expected effect of an action on the messages of its target queue. The messages of all other queues must be
 * unaffected.
 */
enum ExpectedEffect {
    NONE {
        @Override
        List<String> expectedRemaining(MessageState state, List<String> before) {
            return before;
        }
    },
    EMPTY {
        @Override
        List<String> expectedRemaining(MessageState state, List<String> before) {
            return List.of();
        }
    },
    /** The queue itself is deleted too. */
    DELETED {
        @Override
        List<String> expectedRemaining(MessageState state, List<String> before) {
            return List.of();
        }
    },
    THREE_MORE {
        @Override
        List<String> expectedRemaining(MessageState state, List<String> before) {
            return state == MessageState.DELAYED ? joined(MORE, before) : joined(before, MORE);
        }
    },
    TWO_TAKEN {
        @Override
        List<String> expectedRemaining(MessageState state, List<String> before) {
            return state.isAvailable() ? before.subList(2, before.size()) : before;
        }
    },
    ALL_TAKEN {
        @Override
        List<String> expectedRemaining(MessageState state, List<String> before) {
            return state.isAvailable() ? List.of() : before;
        }
    },
    /** The available messages are moved to the dead-letter queue. */
    MOVED {
        @Override
        List<String> expectedRemaining(MessageState state, List<String> before) {
            return ALL_TAKEN.expectedRemaining(state, before);
        }

        @Override
        List<String> expectedDeadLetters(MessageState state, List<String> before) {
            return state.isAvailable() ? before : List.of();
        }
    },
    /** The ten-day-old messages are dead-lettered, because half a day is the highest age that a policy allows. */
    OLD_ONES_DEAD {
        @Override
        List<String> expectedRemaining(MessageState state, List<String> before) {
            return state == MessageState.TEN_DAYS_OLD ? List.of() : before;
        }

        @Override
        List<String> expectedDeadLetters(MessageState state, List<String> before) {
            return state == MessageState.TEN_DAYS_OLD ? before : List.of();
        }
    };

    /** Returns the messages that are expected in the dead-letter queue. */
    List<String> expectedDeadLetters(MessageState state, List<String> before) {
        return List.of();
    }

    private static final List<String> MORE = List.of("1st", "2nd", "3rd");

    /**
     * Returns the messages that are expected in the queue after the action, in order, given the messages and their
     * state before it.
     */
    abstract List<String> expectedRemaining(MessageState state, List<String> before);

    static List<String> joined(List<String> first, List<String> then) {
        return Stream.concat(first.stream(), then.stream()).toList();
    }
}
