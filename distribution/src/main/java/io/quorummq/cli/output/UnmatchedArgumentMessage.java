/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import picocli.CommandLine.UnmatchedArgumentException;

/** Builds the error message for an unrecognized command-line argument, including a suggestion if there is one. */
final class UnmatchedArgumentMessage {
    private UnmatchedArgumentMessage() {}

    static String text(UnmatchedArgumentException wrong) {
        var command = wrong.getCommandLine();
        var name = command.getCommandSpec().qualifiedName();
        var word = wrong.getUnmatched().get(0);
        if (wrong.isUnknownOption()) {
            return "'" + name + "' has no option " + word + suggestion(wrong);
        }
        if (!command.getSubcommands().isEmpty()) {
            return "'" + name + "' has no command " + word + suggestion(wrong) + "; allowed: "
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
