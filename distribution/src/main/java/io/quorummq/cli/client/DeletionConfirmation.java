/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.Terminal;
import picocli.CommandLine.Option;

/** The question that precedes a deletion of messages. */
public final class DeletionConfirmation {
    @Option(names = "--yes", description = "Do not ask for confirmation at a terminal")
    private boolean isConfirmed;

    /** Returns unless the user was asked and has declined. */
    public void require(Terminal terminal, ConfirmationPrompt prompt, String what) {
        if (!isConfirmed
                && terminal.isPresent()
                && !prompt.confirm("delete " + Terminal.printable(what) + "?").orElse(true)) {
            throw new IllegalStateException("canceled; nothing was deleted");
        }
    }
}
