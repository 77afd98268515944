/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.Terminal;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.artemis.configuration.SettingsWarnings;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * Shows what a document would change in the cluster, and applies it. The methods return the command's exit code.
 *
 * @param isOutdated whether the document is the instance's own file, and is older than the revision in effect
 */
record ConfigChange(LiveSettings settings, BrokerDocument document, boolean isOutdated, CommandLine command) {

    int diff() {
        var report = preview();
        if (report.faults().isEmpty() && report.changes().isEmpty()) {
            command.getOut().println("No changes");
        }
        return report.faults().isEmpty() ? 0 : CliErrorHandler.USAGE;
    }

    int apply(ConfirmationPrompt consent) {
        var report = preview();
        // Destructive changes get their own question.
        if (report.faults().isEmpty()
                && report.risks().isEmpty()
                && !report.warnings().isEmpty()
                && !SettingsWarnings.emptiedSections(BrokerDocument.parse(settings.currentXml()), document)
                        .isEmpty()) {
            var answer = consent.confirm("Remove these settings?");
            if (!answer.orElse(false)) {
                throw new IllegalStateException("nothing was changed, because the removal was not confirmed"
                        + (answer.isEmpty() ? "; add --yes to remove these settings" : ""));
            }
        }
        return apply(report.revision(), null, report, consent);
    }

    /** Applies an earlier revision, provided that the one from which the operator goes back is still in effect. */
    int rollBack(long from, long to, ConfirmationPrompt consent) {
        return apply(from, to, preview(), consent);
    }

    private ConfigReport preview() {
        var report = settings.diff(document.text());
        if (report.faults().isEmpty()) {
            print("", report.changes());
            print("warning: ", report.warnings());
            if (isOutdated && !report.changes().isEmpty()) {
                print(
                        "warning: ",
                        List.of("this instance's broker.xml is older than revision " + report.revision()
                                + ", so applying it may undo later changes; 'quorummq config show' prints the"
                                + " settings in effect"));
            }
            print("destructive: ", report.risks());
        } else {
            printErrors(report.faults().stream().map(document::locate).toList());
        }
        return report;
    }

    private int apply(long expected, @Nullable Long restored, ConfigReport preview, ConfirmationPrompt consent) {
        if (!preview.faults().isEmpty()) {
            return CliErrorHandler.USAGE;
        }

        var isNew = expected == 0 || !preview.changes().isEmpty();
        var isDestructive = isNew && !preview.risks().isEmpty();
        if (isDestructive) {
            var answer = consent.confirm("Apply these destructive changes?");
            if (!answer.orElse(false)) {
                throw new IllegalStateException("nothing was changed, because the destructive changes were not"
                        + " confirmed" + (answer.isEmpty() ? "; add --yes to apply them" : ""));
            }
        }
        var result = settings.apply(document.text(), expected, isDestructive, restored);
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
