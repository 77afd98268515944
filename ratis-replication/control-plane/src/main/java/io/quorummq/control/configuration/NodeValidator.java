/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.protocol.AdminRequests.ConfigDiffRequest;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.artemis.configuration.LiveSettingsCheck;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Responds to the requests that shard 0's leader sends to every node before and after a configuration change. */
record NodeValidator(String self, AppliedConfiguration applied, FutureExecutor worker, Scheduler scheduler) {

    private static final Duration AWAIT_MAX = Duration.ofSeconds(2);

    private static final Duration POLL_PERIOD = Duration.ofMillis(10);

    /** Validates a whole document. */
    static final CommandType<ConfigDiffRequest, ConfigReport> CHECK = CommandType.reading(
            "config-check", Target.NODE, ConfigDiffRequest.class, ConfigReport.class, Duration.ofSeconds(10));

    /** Responds when the node knows a revision, or after a timeout. */
    static final CommandType<AwaitRequest, ConfigReport> AWAIT = CommandType.reading(
            "config-await", Target.NODE, AwaitRequest.class, ConfigReport.class, AWAIT_MAX.multipliedBy(2));

    record AwaitRequest(long revision) {}

    List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(CHECK, (request, context) -> worker.call(() -> check(request))),
                CommandHandler.of(AWAIT, (request, context) -> await(request.revision())));
    }

    private ConfigReport check(ConfigDiffRequest request) {
        var text = request.settings();
        var faults = LiveSettingsCheck.faults(applied.own(), text);
        var warnings = new ArrayList<String>();
        LiveSettingsCheck.overrideWarning(applied.own()).ifPresent(warnings::add);
        // The other nodes are not compared with the file, because their names and ports differ from it.
        if (faults.isEmpty() && self.equals(request.node())) {
            var submitted = BrokerDocument.parse(text);
            var present = submitted.restartSections().keySet();
            var changed = applied.ownDocument().restartSectionsChangedIn(submitted).stream()
                    .filter(present::contains)
                    .toList();
            if (!changed.isEmpty()) {
                warnings.add("the changes to " + String.join(", ", changed) + " are not applied: make them in"
                        + " broker.xml on every node, and restart the nodes one at a time");
            }
        }
        return new ConfigReport(applied.revision(), List.of(), faults, List.of(), warnings);
    }

    private CompletableFuture<ConfigReport> await(long wanted) {
        return scheduler
                .poll(() -> applied.revision() >= wanted, POLL_PERIOD, AWAIT_MAX)
                .thenCompose(isKnown -> worker.call(() -> {
                    applied.refresh();
                    return ConfigReport.ofFaults(List.of());
                }));
    }
}
