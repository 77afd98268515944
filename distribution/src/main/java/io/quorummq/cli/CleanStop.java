/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.node.Node;
import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.logging.log4j.LogManager;

/** Makes SIGTERM and Ctrl-C end the process with the exit code of success, whatever its node is doing: serving, or waiting for others to start. */
final class CleanStop {
    /** A start that takes longer is left as it is: what it has on the disk is as good as after a power cut. */
    private static final int START_SECONDS_MAX = 2;

    private final PrintWriter out;
    private final CompletableFuture<Node> started = new CompletableFuture<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread hook = new Thread(this::stop, "stop");

    CleanStop(PrintWriter out) {
        this.out = out;
    }

    /** From now on the process ends so. */
    void arm() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** What is to be closed from now on. */
    void started(Node node) {
        started.complete(node);
    }

    /** The start has failed: the process ends as that says, unless it was told to stop already. */
    void disarm() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException endingAlready) {
            await(Long.MAX_VALUE);
        }
    }

    /** Whether it was told to stop and did, in this time. */
    boolean await(long millis) {
        try {
            return stopped.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Ends the process itself, since Java would give the signal's exit code. */
    private void stop() {
        try {
            started.get(START_SECONDS_MAX, TimeUnit.SECONDS).close();
        } catch (TimeoutException | ExecutionException notStarted) {
            out.println("stopping before startup has completed");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        LogManager.shutdown();
        out.println("stopped");
        out.flush();
        stopped.countDown();
        Runtime.getRuntime().halt(0);
    }
}
