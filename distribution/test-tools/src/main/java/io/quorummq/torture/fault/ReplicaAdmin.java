/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.NodeCommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Performs an operator's tasks on the replicas of a cluster during a run of the fault-injection test:
 * comparing them, and replacing a lost replica with an empty one.
 */
final class ReplicaAdmin {
    private static final Duration EQUAL_MAX = Duration.ofMinutes(3);
    private static final Duration REPLACED_MAX = Duration.ofMinutes(5);

    private ReplicaAdmin() {}

    /**
     * Waits until all replicas have identical files, as reread from their disks. Any corruption is repaired
     * automatically in the meantime.
     */
    static void awaitEqual(FaultContext context) throws Exception {
        var last = new AtomicReference<>("");
        if (!FaultWaits.holdsWithin(context, EQUAL_MAX, () -> {
            var outcome = verify(context);
            last.set(outcome.out() + outcome.err());
            return outcome.exitCode() == 0;
        })) {
            throw new FaultFailure("the replicas are not equal after %d s: %s".formatted(EQUAL_MAX.toSeconds(), last));
        }
    }

    /** Compares all replicas once. */
    static NodeCommandResult verify(FaultContext context) throws Exception {
        return context.cluster().command(context.cluster().awaitLeader(FaultWaits.RECOVERY_MAX), "cluster", "verify");
    }

    /**
     * Adds a stopped node whose data is lost or unusable back to the cluster as a new member. Its data directory is
     * emptied but kept, because it may be a mount point.
     */
    static void replace(FaultContext context, LocalNode lost) throws Exception {
        empty(lost.data());
        var by = context.cluster().awaitLeader(FaultWaits.RECOVERY_MAX);
        // The command waits for the node, which can start only once it has been admitted.
        var command = startCommand(by, "cluster", "replace", lost.label());
        FaultWaits.until(context, REPLACED_MAX, "%s has not been replaced".formatted(lost.label()), () -> {
            if (!lost.isAlive() && !command.isDone()) {
                lost.start();
            }
            return command.isDone();
        });
        var outcome = command.get();
        if (outcome.exitCode() != 0) {
            throw new FaultFailure("cluster replace %s exited with code %d: %s%s%n%s"
                    .formatted(lost.label(), outcome.exitCode(), outcome.out(), outcome.err(), lost.recentOutput()));
        }
        context.awaitHealthy();
    }

    /** Runs a command on the instance directory of the given node, in the background. */
    static CompletableFuture<NodeCommandResult> startCommand(LocalNode by, String... words) {
        var done = new CompletableFuture<NodeCommandResult>();
        var thread = new Thread(
                () -> {
                    try {
                        done.complete(by.command(words));
                    } catch (Exception e) {
                        done.completeExceptionally(new ExecutionException(e));
                    }
                },
                "command-" + by.label());
        thread.setDaemon(true);
        thread.start();
        return done;
    }

    /** Deletes the contents of a directory but not the directory itself. */
    static void empty(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder())
                    .filter(file -> !file.equals(directory))
                    .toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
