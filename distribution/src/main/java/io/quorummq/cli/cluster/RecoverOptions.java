/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.RiskConfirmation;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.RecoverRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.RecoveryPlan;
import io.quorummq.core.thread.Poller;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The arguments of {@code shard recover}, and the steps of that command. */
final class RecoverOptions {
    private static final Duration POLL_PERIOD = Duration.ofMillis(200);

    /** The node copies and verifies the shard first. */
    private static final Duration START_MAX = Duration.ofMinutes(30);

    @Parameters(paramLabel = "N", description = "The data shard that has lost its majority")
    private int shard;

    @Option(
            names = "--from-backup",
            paramLabel = "DIR",
            description =
                    "Continue from this backup on this instance's machine, instead of the best surviving replica. The shard is paused until 'cluster resume'")
    private @Nullable Path backup;

    @Option(names = "--empty", description = "Continue without any of the shard's queues and messages")
    private boolean isEmpty;

    @Mixin
    private RiskConfirmation confirmation = new RiskConfirmation();

    /** Recovers the shard after the user has accepted the loss, and returns the exit code. */
    int run(ClusterConnector.Session session, CommandLine command, ConfirmationPrompt prompt, Poller poller)
            throws InterruptedException {
        if (isEmpty && backup != null) {
            throw new ParameterException(command, "--from-backup and --empty are mutually exclusive");
        }
        var out = command.getOut();
        var plan = session.client().call(request(session, true));
        out.println("Shard " + shard + " continues on " + plan.node()
                + (isEmpty ? "" : backup == null ? " from its replica there" : " from " + backup) + ": "
                + RiskConfirmation.lossAfter(plan.time()) + ".");
        if (isEmpty || backup != null) {
            survivor(session)
                    .ifPresent(intact -> out.println("Node " + intact.node() + " still has a replica. Without "
                            + (isEmpty ? "--empty" : "--from-backup") + ", the shard would continue from it: "
                            + RiskConfirmation.lossAfter(intact.time()) + "."));
        }
        out.println(RiskConfirmation.lossBetweenShards());
        out.println("Its other replicas can never rejoin"
                + (plan.lost().isEmpty() ? "" : ", including those on " + String.join(", ", plan.lost())) + ".");
        confirmation.require(command, prompt);

        var done = session.client().call(request(session, false));
        var hasLeader = poller.until(
                START_MAX,
                POLL_PERIOD,
                () -> session.client()
                        .call(AdminCommands.status(false))
                        .shards()
                        .get(shard)
                        .serves());
        if (!hasLeader) {
            command.getErr()
                    .println("quorummq: shard " + shard + " has no leader after " + START_MAX.toMinutes()
                            + " minutes: see the log of " + done.node());
            return CliErrorHandler.FAILED;
        }
        out.println("Recovered shard " + shard + " on " + done.node()
                + ". It has one replica until 'quorummq cluster plan' shows no more moves.");
        if (backup != null) {
            out.println(
                    "Its deliveries, pushes, bridges, expiry and retention are paused. Resume them with 'quorummq cluster resume'.");
        }
        return 0;
    }

    private Call<RecoveryPlan> request(ClusterConnector.Session session, boolean isDryRun) {
        var directory =
                backup == null ? null : backup.toAbsolutePath().normalize().toString();
        return Call.of(
                AdminCommands.SHARD_RECOVER,
                new RecoverRequest(shard, session.cluster().self(), directory, isEmpty, isDryRun));
    }

    private Optional<RecoveryPlan> survivor(ClusterConnector.Session session) {
        try {
            return Optional.of(session.client()
                    .call(Call.of(
                            AdminCommands.SHARD_RECOVER,
                            new RecoverRequest(shard, session.cluster().self(), null, false, true))));
        } catch (ClusterException noUsableReplica) {
            return Optional.empty();
        }
    }
}
