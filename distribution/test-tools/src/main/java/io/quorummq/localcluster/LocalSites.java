/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.control.site.SiteControl;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteSurvey;
import io.quorummq.core.thread.Poller;
import io.quorummq.node.standby.SiteFiles;
import io.quorummq.replication.ReplicationSettings;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A running {@link LocalCluster} and a standby site of three nodes, which can exchange their roles. */
public final class LocalSites implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration POLL_PERIOD = Duration.ofMillis(200);

    private final LocalCluster cluster;
    private final InstantSource clock;
    private final List<DelayProxy> proxies = new ArrayList<>();
    private List<LocalNode> primary;
    private List<LocalNode> standby;

    /** Creates the standby without starting it. The cluster must have the settings that {@link #withRoom} returns. */
    public LocalSites(LocalCluster cluster, InstantSource clock) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.clock = clock;
        primary = cluster.nodes();
        standby = cluster.createStandby();
    }

    /** Adds the network and the spare nodes that a standby needs. */
    public static ClusterSettings withRoom(ClusterSettings settings) {
        return settings.withSpareNodes(NODES).withNeeds(Set.of(FaultPrerequisite.NETWORK));
    }

    public List<LocalNode> primary() {
        return primary;
    }

    public List<LocalNode> standby() {
        return standby;
    }

    public List<LocalNode> all() {
        return Stream.concat(primary.stream(), standby.stream()).toList();
    }

    /** Records that the standby has become the primary. */
    public void exchangeRoles() {
        var promoted = standby;
        standby = primary;
        primary = promoted;
    }

    /** Starts the nodes of both sites that are not running, without waiting for them. */
    public void startAll() throws IOException {
        for (var node : all()) {
            if (!node.isAlive()) {
                node.start();
            }
        }
    }

    /** Silently drops all packets between the sites. */
    public void cutLink() throws IOException {
        for (var node : standby) {
            for (var other : primary) {
                node.network().isolateFrom(other);
            }
        }
    }

    public void healLink() throws IOException {
        for (var node : all()) {
            node.network().heal();
        }
    }

    /** Gives all new connections between the sites the round-trip time. */
    public void delayLink(Duration roundTrip) throws IOException {
        var port = ReplicationSettings.standbyPort(Port.RAFT.defaultNumber());
        for (var target : all()) {
            var endpoint = new InetSocketAddress(target.network().address(), port);
            try (var probe = new DatagramSocket()) {
                probe.connect(endpoint); // Finds the host's address in the network, and sends nothing.
                var proxy = new DelayProxy(probe.getLocalAddress(), endpoint, roundTrip.dividedBy(2));
                proxies.add(proxy);
                for (var caller : primary.contains(target) ? standby : primary) {
                    caller.network().redirect(target.network(), port, proxy.address());
                }
            }
        }
    }

    /** Returns the controls that the {@code standby} commands use on the standby site. The caller closes them. */
    public SiteControl control(Consumer<String> progress) {
        return new SiteFiles(InstanceDirectory.at(standby.get(0).home())).control(progress, clock);
    }

    /** Waits until all primary nodes are ready, and all standby nodes have what was confirmed before this call. */
    public void awaitInSync(Duration max) throws InterruptedException {
        var now = clock.millis();
        try (var control = control(line -> {})) {
            var survey = Poller.SYSTEM.poll(max, POLL_PERIOD, control::survey, found -> isInSync(found, now));
            if (!isInSync(survey, now)) {
                throw new ClusterFailure("the sites are not in sync after " + max.toSeconds() + " s: " + survey);
            }
        }
        cluster.requireAlive();
    }

    private static boolean isInSync(SiteSurvey survey, long millis) {
        return survey.remote().stream()
                        .allMatch(node -> node.status()
                                .filter(status -> status.role() == SiteRole.PRIMARY && status.isReady())
                                .isPresent())
                && survey.local().stream()
                        .allMatch(node -> node.status()
                                .filter(status -> status.role() == SiteRole.STANDBY
                                        && status.isReady()
                                        && status.progress().untilMillis() >= millis)
                                .isPresent());
    }

    @Override
    public void close() throws IOException {
        for (var proxy : proxies) {
            proxy.close();
        }
    }
}
