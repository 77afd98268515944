/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import java.util.Map;
import picocli.CommandLine.UnmatchedArgumentException;

/** Builds the error message for an unrecognized command-line argument, including a suggestion if there is one. */
final class UnmatchedArgumentMessage {
    /** The words that other products use for top-level commands. Their spelling would suggest unrelated ones. */
    private static final Map<String, String> SYNONYMS = Map.of(
            "start", " (did you mean run?)",
            "stop", " (a node stops on Ctrl-C or SIGTERM)",
            "user", " (did you mean credential?)",
            "users", " (did you mean credential?)");

    private UnmatchedArgumentMessage() {}

    static String text(UnmatchedArgumentException wrong) {
        var command = wrong.getCommandLine();
        var name = command.getCommandSpec().qualifiedName();
        var word = wrong.getUnmatched().get(0);
        if (wrong.isUnknownOption()) {
            // The value may be a key, as in a misspelled --secret-key=KEY.
            return "'" + name + "' has no option " + word.split("=", 2)[0] + suggestion(wrong);
        }
        if (!command.getSubcommands().isEmpty()) {
            var advice =
                    command.getParent() == null ? SYNONYMS.getOrDefault(word, suggestion(wrong)) : suggestion(wrong);
            return "'" + name + "' has no command " + word + advice + "; allowed: "
                    + String.join(", ", command.getSubcommands().keySet());
        }
        return "'" + name + "' got the unexpected argument '" + word + "'; a value that contains spaces must be quoted";
    }

    private static String suggestion(UnmatchedArgumentException wrong) {
        return wrong.getSuggestions().stream()
                .findFirst()
                .map(nearest -> " (did you mean " + nearest + "?)")
                .orElse("");
    }
}
