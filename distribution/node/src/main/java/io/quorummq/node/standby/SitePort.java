/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.site.SiteCommand;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.peer.StandalonePort;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on a node's standby port, and exchanges the node's status with all nodes of both sites. This is how a primary
 * learns of its standby's lag and of its own replacement, and how prepared nodes learn of each other.
 */
final class SitePort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SitePort.class);
    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final int THREADS_MAX = 32;

    private final SiteFiles files;
    private final Supplier<SiteStatus> own;
    private final Consumer<SiteStatus> observer;
    private final SiteClient client;
    private final StandalonePort port;
    private final ExecutorService threads = Threads.onDemand("standby-port", THREADS_MAX, Duration.ofSeconds(30));
    private final ScheduledExecutorService timer = Threads.timer("standby-status");

    /** When each node was last heard from or called. */
    private final Map<NodeAddress, Long> contacts = new ConcurrentHashMap<>();

    /**
     * Opens the port. No request can arrive before the constructor's arguments are usable.
     *
     * @param observer is given the status of each other node, every few seconds and from several threads
     */
    SitePort(
            SiteFiles files,
            NodeAddress peer,
            Supplier<SiteStatus> own,
            Consumer<SiteStatus> observer,
            List<PeerService> services)
            throws IOException {
        this.files = files;
        this.own = own;
        this.observer = observer;
        var registry = new PeerServiceRegistry(files.state().pairing(), threads);
        services.forEach(registry::add);
        registry.add(SiteCommand.STATUS.handledBy(greeting -> {
            Optional.ofNullable(greeting.caller()).ifPresent(this::heard);
            return own.get();
        }));
        port = new PeerPort(registry, files.tls()).listen(SiteClient.portOf(peer));
        client = new SiteClient(files);
        BackgroundTasks.every(timer, TICK, this::callQuietNodes);
    }

    SiteClient client() {
        return client;
    }

    private void callQuietNodes() {
        var status = own.get();
        var period = status.role() == SiteRole.PREPARED ? TICK : PERIOD;
        var now = System.nanoTime();
        contacts.values().removeIf(time -> now - time >= period.toNanos());
        var nodes = new HashSet<>(status.site().nodes().values());
        nodes.remove(status.site().nodes().get(status.node()));
        nodes.addAll(files.state().other().nodes().values());
        for (var node : nodes) {
            if (contacts.putIfAbsent(node, now) == null) {
                BackgroundTasks.whenDone(
                        client.send(node, SiteCommand.STATUS, new SiteCommand.Greeting(status))
                                .thenAcceptAsync(this::heard, threads),
                        (done, failure) -> LOG.trace("Asked {} for its status", node, failure));
            }
        }
    }

    private void heard(SiteStatus node) {
        var site = node.site();
        if (site.cluster().equals(files.state().other().cluster())) {
            // A node that was left out of a promotion, or has been down, may not know the members of its site.
            if (node.role() == SiteRole.PRIMARY && node.isReady()) {
                files.update(state -> state.withOther(site));
            }
        } else if (!site.cluster().equals(own.get().site().cluster())) {
            throw new IllegalArgumentException(
                    "the caller belongs to cluster " + site.cluster() + ", which is neither of the paired sites");
        }
        Optional.ofNullable(site.nodes().get(node.node()))
                .ifPresent(address -> contacts.put(address, System.nanoTime()));
        observer.accept(node);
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
