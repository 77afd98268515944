/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.CmqError;
import java.util.Map;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Option;

/** The question that precedes a deletion of messages. An upgraded cluster has none, because its scripts may run at a terminal. */
public final class DeletionConfirmation {
    @Option(names = "--yes", description = "Do not ask for confirmation at a terminal")
    private boolean isConfirmed;

    /** Returns unless the user was asked and has declined. */
    public void require(CmqClient client, Terminal terminal, ConfirmationPrompt prompt, String what) {
        if (!isConfirmed
                && terminal.isPresent()
                && isEnabledOn(client)
                && !prompt.confirm("delete " + Terminal.printable(what) + "?").orElse(true)) {
            throw new IllegalStateException("canceled; nothing was deleted");
        }
    }

    private static boolean isEnabledOn(CmqClient client) {
        try {
            return client.callAndWait("DescribeDefaults", Map.of()).is("confirmDeletions");
        } catch (CompletionException e) {
            if (CmqErrorResponseException.is(e, CmqError.UNKNOWN_ACTION)) {
                return false;
            }
            throw e;
        }
    }
}
