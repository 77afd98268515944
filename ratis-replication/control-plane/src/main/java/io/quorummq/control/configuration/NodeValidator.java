/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.protocol.AdminRequests.ConfigDiffRequest;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Responds to the requests that shard 0's leader sends to every node before and after a configuration change. */
record NodeValidator(ReplicatedRevision revisions, NodeSettings settings, FutureExecutor worker, Scheduler scheduler) {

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
                CommandHandler.of(CHECK, (request, context) -> worker.call(() -> settings.check(request))),
                CommandHandler.of(AWAIT, (request, context) -> await(request.revision())));
    }

    private CompletableFuture<ConfigReport> await(long wanted) {
        return scheduler
                .poll(() -> revisions.number() >= wanted, POLL_PERIOD, AWAIT_MAX)
                .thenCompose(isKnown -> worker.call(() -> {
                    settings.refresh();
                    return ConfigReport.ofFaults(List.of());
                }));
    }
}
