/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.control.protocol.AdminRequests.ResolveRequest;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The arguments that select a transaction branch, as {@code quorummq cluster status} shows it, and its outcome. */
final class BranchOptions {
    @Parameters(paramLabel = "BRANCH", description = "The branch, as cluster status names it")
    private String branch = "";

    @Option(names = "--on", required = true, paramLabel = "SHARD", description = "The shard on which it is in doubt")
    private int shard;

    @Option(names = "--commit", description = "Delete its messages. They are lost if the transaction is rolled back")
    private boolean commits;

    @Option(
            names = "--rollback",
            description = "Redeliver its messages. They are processed twice if the transaction commits")
    private boolean rollsBack;

    @Option(names = "--yes", description = "Do not ask for confirmation")
    private boolean isConfirmed;

    /** Returns the request after the user has accepted its risk, and throws otherwise. */
    ResolveRequest confirmedRequest(CommandLine command, ConfirmationPrompt prompt) {
        if (commits == rollsBack) {
            throw new ParameterException(command, "exactly one of --commit and --rollback is required");
        }
        var risk = commits
                ? "Committing branch " + branch
                        + " deletes its messages. They are lost if the transaction is rolled back."
                : "Rolling back branch " + branch
                        + " redelivers its messages. They are processed twice if the transaction commits.";
        var isAccepted = isConfirmed
                || prompt.confirm(risk + " Continue?")
                        .orElseThrow(() -> new IllegalStateException(risk + " Add --yes to confirm."));
        if (!isAccepted) {
            throw new IllegalStateException("canceled; branch " + branch + " was not changed");
        }
        return new ResolveRequest(
                shard, branch, commits ? ResolveRequest.Outcome.COMMIT : ResolveRequest.Outcome.ROLLBACK);
    }
}
