/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerService;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges a node's status with all nodes of both sites. This is how a primary learns of its standby's lag and of its own
 * replacement, and how prepared nodes learn of each other.
 */
public final class StatusExchange {
    public static final Duration TICK = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(StatusExchange.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final SiteStorage files;
    private final Supplier<SiteStatus> own;
    private final Consumer<SiteStatus> observer;
    private final SiteClient client;

    /** When each node was last heard from or called. */
    private final Map<NodeAddress, Long> contacts = new ConcurrentHashMap<>();

    /** Creates an exchange whose observer runs on the client's scheduler, and may block. */
    public StatusExchange(
            SiteStorage files, Supplier<SiteStatus> own, Consumer<SiteStatus> observer, SiteClient client) {
        this.files = files;
        this.own = own;
        this.observer = observer;
        this.client = client;
    }

    public PeerService service() {
        return SiteCommand.STATUS.handledBy(greeting -> {
            Optional.ofNullable(greeting.caller()).ifPresent(this::heard);
            return own.get();
        });
    }

    /** Must be called once per {@link #TICK}. */
    public void callQuietNodes() {
        var status = own.get();
        var period = status.role() == SiteRole.PREPARED ? TICK : PERIOD;
        var now = client.scheduler().nanoTime();
        contacts.values().removeIf(time -> now - time >= period.toNanos());
        var nodes = new LinkedHashSet<>(status.site().nodes().values());
        nodes.remove(status.site().nodes().get(status.node()));
        nodes.addAll(files.state().other().nodes().values());
        for (var node : nodes) {
            if (contacts.putIfAbsent(node, now) == null) {
                BackgroundTasks.whenDone(
                        client.send(node, SiteCommand.STATUS, new SiteCommand.Greeting(status))
                                .thenAcceptAsync(this::heard, client.scheduler()),
                        (done, failure) -> LOG.trace("Asked {} for its status", node, failure));
            }
        }
    }

    private void heard(SiteStatus node) {
        var site = node.site();
        if (site.cluster().equals(files.state().other().cluster())) {
            // A node that was left out of a promotion, or has been down, may not know the members of its site.
            // A single node may have been started with another port.
            var isAlone = site.nodes().size() == 1
                    && site.nodes()
                            .keySet()
                            .equals(files.state().other().nodes().keySet());
            if (isAlone || (node.role() == SiteRole.PRIMARY && node.isReady())) {
                files.update(state -> state.withOther(site));
            }
        } else if (!site.cluster().equals(own.get().site().cluster())) {
            throw new IllegalArgumentException("the caller belongs to cluster " + ClusterIds.shortForm(site.cluster())
                    + ", which is neither of the paired sites");
        }
        Optional.ofNullable(site.nodes().get(node.node()))
                .ifPresent(address -> contacts.put(address, client.scheduler().nanoTime()));
        observer.accept(node);
    }
}
