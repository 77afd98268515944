/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.node.NodeSupervisor;
import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.logging.log4j.LogManager;

/**
 * Makes SIGTERM and Ctrl-C shut down the node and exit with code 0, whether the node is serving or still waiting for
 * other nodes to start.
 */
final class GracefulShutdown {
    /**
     * How long to wait for a start in progress. A slower start is abandoned, which leaves the files as recoverable as
     * after a power failure.
     */
    private static final int START_SECONDS_MAX = 2;

    private final PrintWriter out;
    private volatile CompletableFuture<NodeSupervisor> started = new CompletableFuture<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread hook = new Thread(this::stop, "stop");

    private boolean isStopping;

    GracefulShutdown(PrintWriter out) {
        this.out = out;
    }

    /** Installs the shutdown hook. */
    void install() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Sets the role to close on shutdown. */
    void started(NodeSupervisor role) {
        started.complete(role);
    }

    /** Takes back the role that has ended. Returns false if a shutdown has begun, which closes it. */
    synchronized boolean changeRole() {
        if (!isStopping) {
            started = new CompletableFuture<>();
        }
        return !isStopping;
    }

    /**
     * Removes the shutdown hook after a failed start, so that the failure determines the exit code. If a shutdown is
     * already in progress, this waits for it instead.
     */
    void uninstall() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException endingAlready) {
            await(Long.MAX_VALUE);
        }
    }

    /** Waits up to the given time and returns whether a requested shutdown has completed. */
    boolean await(long millis) {
        try {
            return stopped.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /**
     * Closes the node and halts the JVM explicitly, because the JVM would otherwise exit with the signal's exit code.
     */
    private void stop() {
        synchronized (this) {
            isStopping = true;
        }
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
