/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.site.SiteClient;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.control.site.StatusExchange;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.peer.StandalonePort;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens on a node's standby port, and runs its {@link StatusExchange}. */
public final class SitePort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SitePort.class);
    private static final int THREADS_MAX = 32;

    private final SiteClient client;
    private final StandalonePort port;
    private final ExecutorService threads = Threads.onDemand("standby-port", THREADS_MAX, Duration.ofSeconds(30));
    private final ScheduledExecutorService timer = Threads.timer("standby-status");

    /**
     * Opens the port. No request can arrive before the constructor's arguments are usable.
     *
     * @param observer is given the status of each other node, every few seconds and from several threads
     */
    public SitePort(
            SiteFiles files,
            NodeAddress peer,
            Supplier<SiteStatus> own,
            Consumer<SiteStatus> observer,
            List<PeerService> services)
            throws IOException {
        client = files.connect(threads);
        var exchange = new StatusExchange(files, own, observer, client);
        var registry = new PeerServiceRegistry(files.state().pairing(), threads);
        services.forEach(registry::add);
        registry.add(exchange.service());
        try {
            port = new PeerPort(registry, files.tls()).listen(SiteClient.portOf(peer));
        } catch (IOException | RuntimeException e) {
            client.close();
            throw e;
        }
        BackgroundTasks.every(timer, StatusExchange.TICK, exchange::callQuietNodes);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        try {
            port.close();
        } catch (IOException e) {
            LOG.warn("Failed to close the standby port", e);
        }
        client.close();
        threads.shutdown();
    }
}
