/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.util.List;
import java.util.stream.Stream;

/** What becomes of the messages of the queue that was named; those of all others stay. */
enum Effect {
    NONE {
        @Override
        List<String> left(MessageState state, List<String> before) {
            return before;
        }
    },
    EMPTY {
        @Override
        List<String> left(MessageState state, List<String> before) {
            return List.of();
        }
    },
    /** No queue either. */
    DELETED {
        @Override
        List<String> left(MessageState state, List<String> before) {
            return List.of();
        }
    },
    THREE_MORE {
        @Override
        List<String> left(MessageState state, List<String> before) {
            return state == MessageState.DELAYED ? joined(MORE, before) : joined(before, MORE);
        }
    },
    TWO_TAKEN {
        @Override
        List<String> left(MessageState state, List<String> before) {
            return state.isFree() ? before.subList(2, before.size()) : before;
        }
    },
    ALL_TAKEN {
        @Override
        List<String> left(MessageState state, List<String> before) {
            return state.isFree() ? List.of() : before;
        }
    },
    /** To the queue for dead letters. */
    MOVED {
        @Override
        List<String> left(MessageState state, List<String> before) {
            return ALL_TAKEN.left(state, before);
        }

        @Override
        List<String> dead(MessageState state, List<String> before) {
            return state.isFree() ? before : List.of();
        }
    },
    /** Half a day is the longest age that a policy allows. */
    OLD_ONES_DEAD {
        @Override
        List<String> left(MessageState state, List<String> before) {
            return state == MessageState.TEN_DAYS_OLD ? List.of() : before;
        }

        @Override
        List<String> dead(MessageState state, List<String> before) {
            return state == MessageState.TEN_DAYS_OLD ? before : List.of();
        }
    };

    /** Which of them are in the queue for dead letters. */
    List<String> dead(MessageState state, List<String> before) {
        return List.of();
    }

    private static final List<String> MORE = List.of("1st", "2nd", "3rd");

    /** What is received after it, in this order, of these messages that were in this state. */
    abstract List<String> left(MessageState state, List<String> before);

    static List<String> joined(List<String> first, List<String> then) {
        return Stream.concat(first.stream(), then.stream()).toList();
    }
}
