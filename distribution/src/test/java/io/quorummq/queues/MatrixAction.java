/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.util.List;
import java.util.stream.Stream;

/**
 * A user operation on a queue, consisting of a sequence of commands and CMQ actions and their expected effect on its
 * messages.
 */
record MatrixAction(String name, ExpectedEffect effect, List<Step> steps) {
    /** The expected outcome of a step. */
    enum ExpectedOutcome {
        DONE,
        REFUSED,
        /** Either outcome is accepted, because there may be nothing to receive or to delete. */
        EITHER
    }

    /**
     * One command, or one CMQ action if it begins with a capital letter. {@code QUEUE} is a placeholder for the queue,
     * {@code DEAD} for a second queue that may receive its dead letters, and {@code DIRECTORY} for a directory that
     * does not exist yet.
     */
    record Step(String words, ExpectedOutcome end) {
        String on(String name) {
            return words.replace("QUEUE", name)
                    .replace("DEAD", deadLetterQueue(name))
                    .replace("DIRECTORY", name);
        }

        boolean isCmqAction() {
            return Character.isUpperCase(words.charAt(0));
        }
    }

    static String deadLetterQueue(String queue) {
        return queue + "-dlq";
    }

    /** Returns whether the action creates a dead-letter queue. */
    boolean hasDeadLetters() {
        return steps.stream().anyMatch(step -> step.words().contains("DEAD"));
    }

    static MatrixAction action(String name, ExpectedEffect effect, Step... steps) {
        return new MatrixAction(name, effect, List.of(steps));
    }

    /** Creates an action whose steps must all succeed. */
    static MatrixAction action(String name, ExpectedEffect effect, String... steps) {
        return new MatrixAction(
                name, effect, Stream.of(steps).map(MatrixAction::done).toList());
    }

    static Step done(String words) {
        return new Step(words, ExpectedOutcome.DONE);
    }

    static Step rejected(String words) {
        return new Step(words, ExpectedOutcome.REFUSED);
    }

    static Step optional(String words) {
        return new Step(words, ExpectedOutcome.EITHER);
    }
}
