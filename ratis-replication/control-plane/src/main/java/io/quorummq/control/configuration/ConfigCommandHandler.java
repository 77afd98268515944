/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.ConfigApplyRequest;
import io.quorummq.control.protocol.ConfigHistory;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.core.Audit;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.artemis.configuration.SettingsDiff;
import io.quorummq.core.artemis.configuration.SettingsWarnings;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Executes the {@code config} commands on shard 0's leader. A {@link PeerRejectedException} means that nothing changed. */
final class ConfigCommandHandler {
    private static final int SUMMARY_LENGTH_MAX = 1000;
    private static final int AUTHOR_LENGTH_MAX = 200;

    private final NodeSettings settings;
    private final ConfigBroadcast cluster;
    private final InstantSource wall;
    private final FutureExecutor worker;

    /** A change that all nodes and shards have examined. */
    private record Proposal(ConfigRevision current, String xml, SettingsDiff diff, ConfigReport report) {}

    ConfigCommandHandler(NodeSettings settings, ConfigBroadcast cluster, InstantSource wall, FutureExecutor worker) {
        this.settings = settings;
        this.cluster = cluster;
        this.wall = wall;
        this.worker = worker;
    }

    List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(
                        AdminCommands.CONFIG_DIFF,
                        (request, context) -> propose(request.settings(), request.node(), context.leader())
                                .thenApply(Proposal::report)),
                CommandHandler.of(AdminCommands.CONFIG_APPLY, this::apply),
                CommandHandler.of(
                        AdminCommands.CONFIG_HISTORY,
                        (request, context) -> worker.call(() -> history(context.files()))),
                CommandHandler.of(
                        AdminCommands.CONFIG_SHOW,
                        (request, context) -> worker.call(
                                () -> find(request.revision(), context.leader()).text())));
    }

    private static ConfigHistory history(LeaderFiles files) throws IOException {
        return new ConfigHistory(new RevisionFiles(files)
                .history().stream().map(ConfigRevision::header).toList());
    }

    /** Returns the revision that is in effect. Before the first change, it is made of this node's own settings. */
    private ConfigRevision current(LeaderContext leader) throws IOException {
        return new RevisionFiles(leader.files())
                .current()
                .orElseGet(() -> new ConfigRevision(
                        0,
                        wall.instant(),
                        "node " + cluster.self(),
                        "the settings of broker.xml before the first change",
                        settings.initialXml()));
    }

    private ConfigRevision find(@Nullable Long wanted, LeaderContext leader) throws IOException, PeerRejectedException {
        var current = current(leader);

        if (wanted == null) {
            return current;
        }
        var kept = current.number() == 0 ? List.of(current) : new RevisionFiles(leader.files()).history();
        return kept.stream()
                .filter(revision -> revision.number() == wanted)
                .findFirst()
                .orElseThrow(() -> new PeerRejectedException("there is no revision " + wanted + "; allowed: "
                        + kept.getLast().number() + " to " + current.number()));
    }

    private CompletableFuture<Proposal> propose(String text, String origin, LeaderContext leader)
            throws PeerRejectedException, IOException {
        var document = parse(text);
        var xml = document.liveSettings().text();
        var bytes = xml.getBytes(UTF_8).length;
        if (bytes > ConfigRevision.XML_BYTES_MAX) {
            throw new PeerRejectedException(
                    "the live settings have " + bytes + " bytes; allowed: up to " + ConfigRevision.XML_BYTES_MAX);
        }
        var current = current(leader);
        var before = parse(current.xml());
        var diff = SettingsDiff.between(before, document);
        var ofChange = SettingsWarnings.between(before, document).stream()
                .map(ConfigReport::ofWarning)
                .toList();
        return cluster.checkOnNodes(text, origin)
                .thenCompose(ofNodes -> withShards(ofNodes, xml))
                .thenApply(reports ->
                        Stream.concat(ofChange.stream(), reports.stream()).toList())
                .thenApply(reports ->
                        new Proposal(current, xml, diff, ConfigReport.merge(current.number(), diff.lines(), reports)));
    }

    private static BrokerDocument parse(String text) throws PeerRejectedException {
        try {
            return BrokerDocument.parse(text);
        } catch (ConfigurationException e) {
            throw new PeerRejectedException(String.valueOf(e.getMessage()));
        }
    }

    /** Adds the previews of the shards, which can parse the settings only if the nodes have found no fault. */
    private CompletableFuture<List<ConfigReport>> withShards(List<ConfigReport> ofNodes, String xml) {
        if (ofNodes.stream().anyMatch(report -> !report.faults().isEmpty())) {
            return CompletableFuture.completedFuture(ofNodes);
        }
        return cluster.previewOnShards(xml).thenApply(ofShards -> {
            var all = new ArrayList<ConfigReport>(ofNodes);
            all.addAll(ofShards);
            return all;
        });
    }

    private CompletableFuture<ConfigReport> apply(ConfigApplyRequest request, CommandContext context)
            throws PeerRejectedException, IOException {
        requireCurrent(request.revision(), context.leader());
        return propose(request.settings(), request.node(), context.leader())
                .thenCompose(proposal -> worker.call(() -> commit(request, context, proposal)))
                .thenCompose(revision -> cluster.deploy(revision)
                        .thenApply(reports -> ConfigReport.merge(revision.number(), List.of(), reports)));
    }

    private void requireCurrent(long expected, LeaderContext leader) throws IOException, PeerRejectedException {
        var current = current(leader);
        if (current.number() != expected) {
            throw new PeerRejectedException(
                    "nothing was changed, because " + current.author() + " has applied revision " + current.number()
                            + " in the meantime; run the command again to compare with that revision");
        }
    }

    /** Stores the proposal as the next revision, unless it changes nothing, and returns the revision to deploy. */
    private synchronized ConfigRevision commit(ConfigApplyRequest request, CommandContext context, Proposal proposal)
            throws IOException, PeerRejectedException {
        requireCurrent(request.revision(), context.leader());
        var report = proposal.report();
        if (!report.faults().isEmpty()) {
            throw new PeerRejectedException(
                    "nothing was changed: " + report.faults().get(0));
        }
        var current = proposal.current();
        if (current.number() > 0 && current.xml().equals(proposal.xml())) {
            return current;
        }
        if (!report.risks().isEmpty() && !request.isConfirmed()) {
            throw new PeerRejectedException("nothing was changed, because this needs confirmation: "
                    + report.risks().get(0));
        }
        var author = context.author();
        var next = new ConfigRevision(
                current.number() + 1,
                wall.instant(),
                LineSanitizer.of(author, AUTHOR_LENGTH_MAX),
                LineSanitizer.of(summary(request, proposal.diff()), SUMMARY_LENGTH_MAX),
                proposal.xml());
        new RevisionFiles(context.files()).append(current, next);
        Audit.log(
                author,
                "config-apply revision " + next.number() + ": " + next.summary()
                        + (report.risks().isEmpty() ? "" : "; confirmed: " + String.join("; ", report.risks())));
        return next;
    }

    private static String summary(ConfigApplyRequest request, SettingsDiff diff) {
        var changes = diff.lines().isEmpty() ? "no changes" : diff.summary();
        var restored = request.restored();
        return restored == null ? changes : "rollback to " + restored + ": " + changes;
    }
}
