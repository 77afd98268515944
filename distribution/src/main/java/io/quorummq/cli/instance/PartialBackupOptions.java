/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.RiskConfirmation;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.BackupRequest;
import io.quorummq.control.protocol.AdminRequests.PartialBackupRequest;
import io.quorummq.control.protocol.BackupResponse;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.core.file.FileFailure;
import io.quorummq.node.restore.SurvivingNodes;
import io.quorummq.replication.backup.BackupMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code backup} for a cluster that has lost nodes. */
final class PartialBackupOptions {
    @Option(
            names = "--offline",
            description =
                    "Read the files of the stopped node in --home instead of a running cluster, and leave them unchanged")
    private boolean isOffline;

    @Option(
            names = "--other-home",
            paramLabel = "DIR",
            description =
                    "With --offline, the instance directory of another stopped node; the most advanced replica of each shard is used. Repeatable")
    private List<Path> otherHomes = new ArrayList<>();

    @Option(
            names = "--skip-unavailable",
            description = "Leave a data shard empty in the backup if it has no leader, or with --offline no replica")
    private boolean skipsUnavailable;

    @Option(
            names = "--missing-from",
            paramLabel = "BACKUP",
            description = "Take such a shard from this older backup instead")
    private @Nullable Path older;

    @Mixin
    private RiskConfirmation confirmation = new RiskConfirmation();

    boolean isOffline() {
        return isOffline;
    }

    /** Rejects the options that do not apply to the command. */
    void validate(CommandLine command, boolean isVerification) {
        if (isVerification && (isOffline || skipsUnavailable || older != null)) {
            throw new ParameterException(
                    command, "--verify cannot be combined with --offline, --skip-unavailable or --missing-from");
        }
        if (!isOffline && !otherHomes.isEmpty()) {
            throw new ParameterException(command, "--other-home needs --offline");
        }
    }

    /** Writes a backup from the files of stopped nodes, after the user has accepted what it lacks. */
    BackupMetadata writeOffline(InstanceDirectory home, Path target, CommandLine command, ConfirmationPrompt prompt) {
        var homes = Stream.concat(Stream.of(home), otherHomes.stream().map(InstanceDirectory::at))
                .toList();
        var out = command.getOut();
        try (var nodes = new SurvivingNodes(homes)) {
            return nodes.backUp(target, new SurvivingNodes.Fallback(older, skipsUnavailable), choices -> {
                nodes.problems().forEach(problem -> command.getErr().println("warning: " + problem));
                for (var shard = 0; shard < choices.size(); shard++) {
                    var choice = choices.get(shard);
                    out.println("Shard " + shard + " comes from " + choice.source() + ": "
                            + RiskConfirmation.lossAfter(choice.origin().time()) + ".");
                }
                out.println("A send that was never confirmed may be included.");
                if (choices.size() > 1) {
                    out.println(RiskConfirmation.lossBetweenShards());
                }
                confirmation.require(command, prompt);
            });
        } catch (IOException e) {
            throw new IllegalStateException("failed to write a backup to " + target + ": " + FileFailure.text(e), e);
        }
    }

    /** Returns the request for an online backup, after the user has accepted the shards that it skips. */
    Call<BackupResponse> request(ClusterClient client, Path target, CommandLine command, ConfirmationPrompt prompt) {
        var skipped = !skipsUnavailable && older == null
                ? List.<String>of()
                : client.callLocalNode(Call.of(AdminCommands.SHARD_LIST)).shards().stream()
                        .filter(shard -> shard.shard() > 0 && shard.leader() == null)
                        .map(shard -> Integer.toString(shard.shard()))
                        .toList();
        if (skipped.isEmpty()) {
            return Call.of(AdminCommands.BACKUP, new BackupRequest(target.toString()));
        }
        var from = older == null ? null : older.toAbsolutePath().normalize().toString();
        for (var shard : skipped) {
            command.getOut()
                    .println("Shard " + shard + " is unavailable. After a restore, "
                            + (from == null
                                    ? RiskConfirmation.lossAfter(Optional.empty())
                                    : "it is as in " + from + ", without what has happened since")
                            + ".");
        }
        command.getOut().println(RiskConfirmation.lossBetweenShards());
        confirmation.require(command, prompt);
        return Call.of(
                AdminCommands.PARTIAL_BACKUP,
                new PartialBackupRequest(target.toString(), String.join(",", skipped), from));
    }
}
