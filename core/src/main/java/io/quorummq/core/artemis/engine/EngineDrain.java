/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.connection.flow.DrainableConnections;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.queue.RequestGate;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests that an engine has accepted and disconnects its clients, before a planned stop. */
final class EngineDrain {
    private static final Logger LOG = LoggerFactory.getLogger(EngineDrain.class);
    private static final Duration POLL_PERIOD = Duration.ofMillis(1);

    private final EngineServer server;
    private final Duration timeout;
    private final DrainableConnections connections;
    private boolean hasRun;

    EngineDrain(EngineServer server, Duration timeout) {
        this.server = server;
        this.timeout = timeout;
        this.connections = new DrainableConnections(server, timeout);
    }

    /** Returns the plugin that the server needs from its start. */
    DrainableConnections plugin() {
        return connections;
    }

    /** Returns when the clients are gone, the timeout has passed, or the engine is fenced. Only the first call has an effect. */
    synchronized void run(RequestGate requests, RemoteEngine remote, BooleanSupplier isFenced) {
        if (hasRun || !server.isActive()) {
            return;
        }
        hasRun = true;
        var begun = System.nanoTime();
        server.getRemotingService().pauseAcceptors();
        requests.close();
        connections.drainAll();
        var otherShards = remote.drain();
        try {
            Poller.SYSTEM.until(
                    timeout,
                    POLL_PERIOD,
                    () -> isFenced.getAsBoolean()
                            || (connections.openCount() == 0 && requests.running() == 0 && otherShards.isDone()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        connections.abortAll();
        if (Poller.SYSTEM.since(begun).compareTo(timeout) >= 0) {
            LOG.warn(
                    "Not all clients received their responses within drain-timeout-millis={}. The broker stops anyway,"
                            + " so their last sends may be stored without a confirmation.",
                    timeout.toMillis());
        }
    }
}
