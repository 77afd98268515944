/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.rest.http.ClusterRoutes;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows where the running nodes of the cluster serve CMQ's TCP protocol. Each node exchanges its endpoint with the
 * others when it starts and then periodically, so a route query never waits for another node. A node that does not
 * respond is left out.
 */
final class CmqEndpointDirectory implements PeerService, ClusterRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(CmqEndpointDirectory.class);
    private static final String NAME = "cmq-endpoint";
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(3);
    private static final int CHECKS_PER_EXCHANGE = 4;
    private static final String LOCALHOST = "localhost";

    /** The scope of an endpoint that other machines can reach. */
    private static final String NETWORK = "*";

    private final NodeAddress self;
    private final Supplier<List<NodeAddress>> others;
    private final PeerClient peers;
    private final Map<NodeAddress, Announcement> known = new ConcurrentHashMap<>();
    private volatile @Nullable OwnEndpoint own;
    private int checks;

    /**
     * Creates an empty directory.
     *
     * @param self this node's peer endpoint
     * @param others supplies the peer endpoints of the other members
     */
    CmqEndpointDirectory(NodeAddress self, Supplier<List<NodeAddress>> others, PeerClient peers) {
        this.self = self;
        this.others = others;
        this.peers = peers;
    }

    /** Announces the host, which may be a wildcard, and the port on which this node now serves the TCP protocol. */
    void announce(String listenHost, int port) {
        try {
            var host = InetAddress.getByName(listenHost).isAnyLocalAddress() ? self.host() : listenHost;
            var address = InetAddress.getByName(host);
            var machine = InetAddress.getByName(self.host()).isLoopbackAddress() ? LOCALHOST : self.host();
            var endpoint = new NodeAddress(host.replaceAll("[\\[\\]]", ""), port);
            var names = new ArrayList<>(List.of(endpoint.host(), address.getHostAddress()));
            if (address.isLoopbackAddress()) {
                names.add(LOCALHOST);
            } else if (Arrays.asList(InetAddress.getAllByName(self.host())).contains(address)) {
                names.add(self.host());
            }
            var announcement = new Announcement(self, endpoint, address.isLoopbackAddress() ? machine : NETWORK);
            own = new OwnEndpoint(announcement, List.copyOf(names));
            exchange(announcement);
        } catch (UnknownHostException e) {
            LOG.warn(
                    "Failed to resolve this node's host: {}. Routes of the CMQ TCP protocol will not fail over from or"
                            + " to this node; set advertised-addresses",
                    e.getMessage());
        }
    }

    /** Refreshes the endpoints in the background. Must be called periodically, by one thread. */
    void check() {
        var mine = own;
        if (mine != null && checks++ % CHECKS_PER_EXCHANGE == 0) {
            exchange(mine.announcement());
        }
    }

    private void exchange(Announcement mine) {
        var members = others.get();
        known.keySet().retainAll(members);
        for (var member : members) {
            var before = known.get(member);
            var call = peers.call(member, NAME, mine.bytes(), RESPONSE_MAX).thenApply(Announcement::parse);
            BackgroundTasks.whenDone(call, (theirs, failure) -> {
                if (failure == null) {
                    known.put(member, theirs);
                } else if (before != null) {
                    known.remove(member, before);
                }
            });
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        var theirs = Announcement.parse(request);
        if (others.get().contains(theirs.node())) {
            known.put(theirs.node(), theirs);
        }
        var mine = own;
        return mine == null
                ? CompletableFuture.failedFuture(new PeerRejectedException("this node does not serve CMQ requests yet"))
                : CompletableFuture.completedFuture(mine.announcement().bytes());
    }

    /**
     * Returns all nodes only to a client that uses this node's own name or IP address. Any other name may belong to a
     * load balancer in front of a network that the client cannot reach.
     */
    @Override
    public List<String> forClientOf(String host) {
        var mine = own;
        if (mine == null || !mine.isNamed(host)) {
            return List.of();
        }
        var routes = new ArrayList<String>();
        routes.add(new NodeAddress(host, mine.announcement().endpoint().port()).toString());
        others.get().stream()
                .map(known::get)
                .filter(Objects::nonNull)
                .filter(other -> other.isReachableByClientOf(mine.announcement()))
                .forEach(other -> routes.add(other.endpoint().toString()));
        return routes.size() == 1 ? List.of() : routes;
    }

    private record OwnEndpoint(Announcement announcement, List<String> names) {
        /** Also accepts the short form of a name, which the client's resolver completes with a search domain. */
        boolean isNamed(String host) {
            var prefix = host.toLowerCase(Locale.ROOT) + ".";
            return names.stream().anyMatch(name -> (name.toLowerCase(Locale.ROOT) + ".").startsWith(prefix));
        }
    }

    /**
     * The endpoint of one node, as it is sent to the others.
     *
     * @param node the node's peer endpoint
     * @param scope {@link #NETWORK}, or the name of the machine if the endpoint is on loopback
     */
    private record Announcement(NodeAddress node, NodeAddress endpoint, String scope) {
        static Announcement parse(byte[] bytes) {
            var lines = new String(bytes, UTF_8).lines().toList();
            return new Announcement(NodeAddress.of(lines.get(0)), NodeAddress.of(lines.get(1)), lines.get(2));
        }

        byte[] bytes() {
            return (node + "\n" + endpoint + "\n" + scope).getBytes(UTF_8);
        }

        boolean isReachableByClientOf(Announcement other) {
            return scope.equals(NETWORK) || scope.equals(other.scope);
        }
    }
}
