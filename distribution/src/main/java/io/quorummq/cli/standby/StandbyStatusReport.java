/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.standby;

import io.quorummq.cli.output.Terminal;
import io.quorummq.cli.output.TextTable;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.control.site.SiteSurvey;
import io.quorummq.replication.peer.NodeAddress;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What {@code standby status} shows.
 *
 * @param isHealthy whether a primary serves clients, and every node of the other site could take over
 */
record StandbyStatusReport(boolean isHealthy, List<Row> nodes) {
    private static final String OK = "ok";

    /**
     * One node.
     *
     * @param site {@code this} for the site on which the command runs, or {@code other}
     * @param until the time before which a standby node has every confirmed write
     */
    record Row(
            String site,
            String node,
            NodeAddress address,
            String role,
            Optional<Integer> generation,
            Optional<Double> lagSeconds,
            Optional<Long> lagBytes,
            Optional<Instant> until,
            String state,
            Optional<String> warning) {}

    static StandbyStatusReport of(SiteSurvey survey, Instant now) {
        var local = survey.local().stream().map(node -> row("this", node, now)).toList();
        var remote =
                survey.remote().stream().map(node -> row("other", node, now)).toList();
        return new StandbyStatusReport(
                follows(local, remote) || follows(remote, local),
                Stream.concat(local.stream(), remote.stream()).toList());
    }

    private static boolean follows(List<Row> standby, List<Row> primary) {
        return standby.stream().allMatch(row -> isOk(row, SiteRole.STANDBY))
                && primary.stream().anyMatch(row -> isOk(row, SiteRole.PRIMARY));
    }

    private static boolean isOk(Row row, SiteRole role) {
        return row.role().equals(role.toString()) && row.state().equals(OK);
    }

    private static Row row(String site, SiteSurvey.NodeEntry node, Instant now) {
        var status = node.status();
        var progress = status.map(SiteStatus::progress).filter(found -> found.untilMillis() > 0);
        var until = progress.map(found -> Instant.ofEpochMilli(found.untilMillis()));
        return new Row(
                site,
                node.node(),
                node.address(),
                status.map(found -> found.role().toString()).orElse("?"),
                status.map(SiteStatus::generation),
                until.map(time -> Math.max(0, Duration.between(time, now).toMillis()) / 1e3),
                progress.map(SiteStatus.Progress::bytesBehind),
                until,
                status.map(found -> state(found, now)).orElse(node.failure()),
                status.flatMap(SiteStatus::warning));
    }

    private static String state(SiteStatus status, Instant now) {
        if (!status.progress().problem().isEmpty()) {
            return status.progress().problem();
        }
        if (status.role() == SiteRole.PRIMARY) {
            return status.seal() != null ? "sealed for a switchover" : status.isReady() ? OK : "not ready";
        }
        if (status.role() == SiteRole.STANDBY) {
            return status.obstacle(now).orElse(OK);
        }
        return status.role() == SiteRole.PREPARED
                ? "waits for the other nodes of its site to be prepared"
                : "changes its role";
    }

    void print(PrintWriter out) {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("SITE", "NODE", "ADDRESS", "ROLE", "GENERATION", "LAG", "LAG BYTES", "STATE"));
        nodes.forEach(row -> rows.add(List.of(
                row.site(),
                row.node(),
                row.address().toString(),
                row.role(),
                row.generation().map(String::valueOf).orElse("?"),
                row.lagSeconds()
                        .map(seconds -> String.format(Locale.ROOT, "%.1f s", seconds))
                        .orElse("-"),
                row.lagBytes()
                        .map(bytes -> String.format(Locale.ROOT, "%,d", bytes))
                        .orElse("-"),
                Terminal.printable(row.state()))));
        new TextTable(rows).lines(column -> false).forEach(out::println);
        nodes.forEach(row -> row.warning()
                .ifPresent(text -> out.println("Warning: node " + row.node() + ": " + Terminal.printable(text))));
    }
}
