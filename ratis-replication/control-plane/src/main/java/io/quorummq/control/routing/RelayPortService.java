/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.gateway.RelaySettings;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.ConnectProbe;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Opens this node's relay port, names it to other nodes, and checks theirs. The response is the port number in decimal,
 * or a text that names the port and says why it is not open.
 */
public final class RelayPortService implements PeerService, NodeService, RelayChecks {
    private static final String NAME = "relay-port";
    private static final Duration CONNECT_MAX = Duration.ofSeconds(1);
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(3);

    private final Gateway gateway;
    private final RelaySettings settings;
    private final PeerClient peers;

    public RelayPortService(Gateway gateway, RelaySettings settings, PeerClient peers) {
        this.gateway = gateway;
        this.settings = settings;
        this.peers = peers;
    }

    /** Opens the relay port unless that was already done. A single node does so only when another node has joined. */
    public void open() {
        gateway.openRelayPort(settings);
    }

    @Override
    public void attach(Shard shard) {
        shard.services().add(this);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        open();
        var port = gateway.relayPort();
        var response = port.isPresent()
                ? Integer.toString(port.getAsInt())
                : gateway.relayProblem().orElse("the relay port: the node is stopping");
        return CompletableFuture.completedFuture(response.getBytes(UTF_8));
    }

    /** Probes before and after the response, because an outage of all ports may have ended just before it. */
    @Override
    public CompletableFuture<Optional<String>> checkBlocked(Member leader, Route.Relay relay) {
        var endpoint = new NodeAddress(relay.host(), relay.port());
        var problem = unreachable(leader, endpoint, "connections time out");
        return ConnectProbe.isDropped(endpoint, CONNECT_MAX)
                .thenCompose(isDropped -> isDropped
                        ? askForPort(leader).thenCompose(response -> ConnectProbe.isDropped(endpoint, CONNECT_MAX))
                        : CompletableFuture.completedFuture(false))
                .thenApply(isBlocked -> isBlocked ? Optional.of(problem) : Optional.<String>empty())
                .exceptionally(silentLeader -> Optional.empty());
    }

    private CompletableFuture<byte[]> askForPort(Member leader) {
        return peers.call(leader.peerAddress(), NAME, new byte[0], RESPONSE_MAX);
    }

    @Override
    public CompletableFuture<RelayCheck> check(Member leader) {
        open();
        return askForPort(leader)
                .thenCompose(response -> probe(leader, new String(response, UTF_8)))
                .exceptionally(failure -> failed(leader, FutureFailure.cause(failure)));
    }

    private CompletableFuture<RelayCheck> probe(Member leader, String response) {
        if (!response.matches("\\d{1,5}")) {
            return CompletableFuture.completedFuture(
                    new RelayCheck.Unreachable("the leader " + leader.label() + " has not opened " + response));
        }
        var endpoint = new NodeAddress(leader.host(), Integer.parseInt(response));
        return gateway.probe(endpoint.host(), endpoint.port())
                .thenApply(failure -> failure.isEmpty()
                        ? new RelayCheck.Reachable(endpoint.port())
                        : new RelayCheck.Unreachable(unreachable(leader, endpoint, failure.get())));
    }

    private static String unreachable(Member leader, NodeAddress endpoint, String reason) {
        return "the relay port " + endpoint + " of the leader " + leader.label() + " is unreachable (" + reason
                + "); check that the firewall allows it";
    }

    private static RelayCheck failed(Member leader, Throwable failure) {
        var reason = String.valueOf(failure.getMessage());
        return new RelayCheck.NoResponse("the leader " + leader.label() + " did not name its relay port: " + reason);
    }
}
