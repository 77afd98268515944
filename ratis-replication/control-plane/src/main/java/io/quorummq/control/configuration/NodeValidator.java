/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.shard.ShardCommands;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.artemis.configuration.LiveSettingsCheck;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Responds to the requests that shard 0's leader sends to every node before and after a configuration change. */
record NodeValidator(String self, AppliedConfiguration applied, FutureExecutor worker) {
    /**
     * Takes a whole document in {@link ClusterRequest#SETTINGS}, and the node on which the command runs in {@link
     * ClusterRequest#NODE}. The response is a {@link ConfigReport}.
     */
    static final String CHECK = "config-check";

    /** Responds when the node knows {@link ClusterRequest#REVISION}, or after a timeout. */
    static final String AWAIT = "config-await";

    static final Duration AWAIT_MAX = Duration.ofSeconds(2);

    private static final Duration POLL_PERIOD = Duration.ofMillis(10);

    void register(ShardCommands commands) {
        commands.onReplica(CHECK, request -> worker.call(() -> check(request).bytes()));
        commands.onReplica(AWAIT, this::await);
    }

    private ConfigReport check(ClusterRequest request) {
        var text = request.argument(ClusterRequest.SETTINGS);
        var faults = LiveSettingsCheck.faults(applied.own(), text);
        var warnings = new ArrayList<String>();
        LiveSettingsCheck.overrideWarning(applied.own()).ifPresent(warnings::add);
        // The other nodes are not compared with the file, because their names and ports differ from it.
        if (faults.isEmpty() && self.equals(request.argument(ClusterRequest.NODE))) {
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

    private CompletableFuture<byte[]> await(ClusterRequest request) {
        var wanted = Long.parseLong(request.argument(ClusterRequest.REVISION));
        return Futures.poll(() -> applied.revision() >= wanted, POLL_PERIOD, AWAIT_MAX, worker.executor())
                .thenCompose(isKnown -> worker.call(() -> {
                    applied.refresh();
                    return ConfigReport.ofFaults(List.of()).bytes();
                }));
    }
}
