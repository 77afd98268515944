/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import java.util.Optional;

/** Asks the user to confirm an irreversible operation. */
@FunctionalInterface
public interface ConfirmationPrompt {
    /** Asks the question and returns the answer, or empty if there is no interactive user. */
    Optional<Boolean> confirm(String question);

    /** Returns a prompt that asks on the terminal, if the command runs in one. */
    static ConfirmationPrompt ofTerminal() {
        return question -> Optional.ofNullable(System.console()).map(console -> {
            var answer = console.readLine("%s [y/N] ", question);
            return answer != null
                    && (answer.strip().equalsIgnoreCase("y") || answer.strip().equalsIgnoreCase("yes"));
        });
    }
}
