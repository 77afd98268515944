/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.SplitRequest;
import io.quorummq.control.protocol.AdminRequests.SpreadRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.SplitStatus;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine;

/** Runs one split. If the tenant has to be spread first, it stays so only if the split has not failed. */
record SplitRunner(ClusterClient client, Poller poller, CommandLine command, SplitRequest request) {
    /** Covers the restart of the source shard after a cancelled split. */
    private static final Duration REVERT_MAX = Duration.ofSeconds(30);

    private static final Duration REVERT_PERIOD = Duration.ofMillis(500);

    /** Returns the exit code. */
    int run(boolean maySpread, ConfirmationPrompt prompt) throws InterruptedException {
        SplitStatus started;
        try {
            started = start();
        } catch (ClusterException e) {
            if (e.kind() != ErrorKind.TENANT_NOT_SPREAD) {
                throw e;
            }
            if (!maySpread) {
                requireConsent(prompt, e);
            }
            return request.isDryRun() ? describeSpreading() : spreadAndSplit();
        }
        return request.isDryRun() || follow(started) == SplitStep.FINISHED ? 0 : CliErrorHandler.FAILED;
    }

    private SplitStatus start() {
        var started = client.call(Call.of(AdminCommands.SHARD_SPLIT, request));
        command.getOut().println((request.isDryRun() ? "Would move " : "Moving ") + SplitFollower.plan(started));
        return started;
    }

    private void requireConsent(ConfirmationPrompt prompt, ClusterException rejection) {
        var answer = request.isDryRun()
                ? Optional.<Boolean>empty()
                : prompt.confirm("This split spreads tenant " + request.tenant()
                        + " over several shards, which cannot be undone. Continue?");
        if (answer.isEmpty()) {
            throw new IllegalStateException(
                    rejection.getMessage() + ", or add --spread to spread it with this split, which cannot be undone",
                    rejection);
        }
        if (!answer.get()) {
            throw new IllegalStateException("canceled; tenant " + request.tenant() + " was not changed");
        }
    }

    private int describeSpreading() {
        var out = command.getOut();
        out.println("Would spread tenant " + request.tenant() + ", which cannot be undone, and move its "
                + NameRange.parse(Objects.requireNonNull(request.range())) + " to a new shard");
        out.println("The range, the disk space and the ports are checked only when the tenant is spread");
        return 0;
    }

    private int spreadAndSplit() throws InterruptedException {
        client.call(Call.of(AdminCommands.TENANT_SPREAD, new SpreadRequest(request.tenant(), false)));
        command.getOut().println("Spreading tenant " + request.tenant());
        SplitStatus started;
        try {
            started = start();
        } catch (ClusterException e) {
            if (e.isRejection()) {
                revertSpreading();
            }
            throw e;
        }
        var last = follow(started);
        if (last == SplitStep.CANCELLED) {
            revertSpreading();
        }
        return last == SplitStep.FINISHED ? 0 : CliErrorHandler.FAILED;
    }

    private void revertSpreading() throws InterruptedException {
        if (poller.until(REVERT_MAX, REVERT_PERIOD, this::tryToRevert)) {
            command.getOut().println("Tenant " + request.tenant() + " is not spread, because the split failed");
        } else {
            command.getErr()
                    .println("quorummq: tenant " + request.tenant() + " is still spread; run 'quorummq tenant set "
                            + request.tenant() + " spread=0'");
        }
    }

    private boolean tryToRevert() {
        try {
            client.call(Call.of(AdminCommands.TENANT_SPREAD, new SpreadRequest(request.tenant(), true)));
            return true;
        } catch (ClusterException unavailable) {
            return false;
        }
    }

    /** Prints the progress and the outcome. Returns the final step, or the first if the outcome was missed. */
    private SplitStep follow(SplitStatus started) throws InterruptedException {
        var last = new SplitFollower(client, poller, command.getOut())
                .follow(started)
                .orElse(started);
        if (last.step() == SplitStep.FINISHED) {
            command.getOut().println("Tenant " + started.subject() + " is on shard " + started.target());
        } else if (last.step() == SplitStep.CANCELLED) {
            command.getErr()
                    .println("quorummq: the split was cancelled, and tenant " + last.subject() + " stays on shard "
                            + last.source() + ": " + last.reason());
        } else {
            command.getErr().println("quorummq: the split has ended and another has begun: see 'quorummq shard list'");
        }
        return last.step();
    }
}
