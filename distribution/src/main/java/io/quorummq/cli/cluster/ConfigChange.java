/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.artemis.configuration.SettingsWarnings;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;

/** Shows what a document would change in the cluster, and applies it. The methods return the command's exit code. */
record ConfigChange(ClusterConnector.Session session, BrokerDocument document, CommandLine command) {
    private static final Duration DIFF_MAX = Duration.ofMinutes(1);
    private static final Duration APPLY_MAX = Duration.ofMinutes(4);

    int diff() {
        var report = preview();
        if (report.faults().isEmpty() && report.changes().isEmpty()) {
            command.getOut().println("No changes");
        }
        return report.faults().isEmpty() ? 0 : CliErrorHandler.USAGE;
    }

    int apply(ConfirmationPrompt consent) {
        var report = preview();
        // Destructive changes get their own question. Without a terminal, the warning is all.
        if (report.faults().isEmpty()
                && report.risks().isEmpty()
                && report.warnings().stream().anyMatch(warning -> warning.startsWith(SettingsWarnings.EMPTIED))
                && !consent.confirm("Remove these settings?").orElse(true)) {
            throw new IllegalStateException("nothing was changed, because the removal was not confirmed");
        }
        return apply(request(ClusterRequest.CONFIG_APPLY), report.revision(), report, consent);
    }

    /** Applies an earlier revision, provided that the one from which the operator goes back is still in effect. */
    int rollBack(long from, long to, ConfirmationPrompt consent) {
        var request = request(ClusterRequest.CONFIG_APPLY).with(ClusterRequest.RESTORED, Long.toString(to));
        return apply(request, from, preview(), consent);
    }

    private ConfigReport preview() {
        var report = session.client().call(request(ClusterRequest.CONFIG_DIFF), DIFF_MAX, ConfigReport::parse);
        if (report.faults().isEmpty()) {
            print("", report.changes());
            print("warning: ", report.warnings());
            print("destructive: ", report.risks());
        } else {
            printErrors(report.faults().stream().map(document::locate).toList());
        }
        return report;
    }

    private ClusterRequest request(String name) {
        return ClusterRequest.of(name)
                .with(ClusterRequest.SETTINGS, document.text())
                .with(ClusterRequest.NODE, session.cluster().self());
    }

    private int apply(ClusterRequest change, long expected, ConfigReport preview, ConfirmationPrompt consent) {
        if (!preview.faults().isEmpty()) {
            return CliErrorHandler.USAGE;
        }
        var request = change.with(ClusterRequest.REVISION, Long.toString(expected));
        var isNew = expected == 0 || !preview.changes().isEmpty();
        if (isNew && !preview.risks().isEmpty()) {
            var answer = consent.confirm("Apply these destructive changes?");
            if (!answer.orElse(false)) {
                throw new IllegalStateException("nothing was changed, because the destructive changes were not"
                        + " confirmed" + (answer.isEmpty() ? "; add --yes to apply them" : ""));
            }
            request = request.with(ClusterRequest.CONFIRMED, "true");
        }
        var result = session.client().call(request, APPLY_MAX, ConfigReport::parse);
        var out = command.getOut();
        out.println(
                result.revision() == expected
                        ? "No changes; revision " + expected + " stays in effect"
                        : "Applied revision " + result.revision());
        if (expected == 0) {
            out.println("From now on, the nodes ignore the live settings in their own broker.xml");
        }
        printErrors(result.faults());
        return result.faults().isEmpty() ? 0 : CliErrorHandler.FAILED;
    }

    private void print(String label, List<String> lines) {
        lines.forEach(line -> command.getOut().println(label + Terminal.printable(line)));
        command.getOut().flush();
    }

    private void printErrors(List<String> lines) {
        lines.forEach(line -> command.getErr().println("quorummq: " + Terminal.printable(line)));
    }
}
