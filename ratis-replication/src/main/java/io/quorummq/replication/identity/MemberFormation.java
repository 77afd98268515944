/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.identity.IdentityFiles.FormationNonce;
import io.quorummq.replication.identity.PeerBroadcaster.Outcome;
import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.peer.NodeAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the first start of a founding node of a new cluster, which exchanges its one-time bootstrap token for its
 * Raft identity. Every other node must first have durably recorded a random value (nonce) that this node chose. If the
 * node loses its data and starts as new again, it presents a different nonce and is rejected by every node that still
 * has its data.
 */
final class MemberFormation {
    static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(MemberFormation.class);

    private final ClusterConfiguration cluster;
    private final IdentityFiles files;
    private final PeerBroadcaster others;
    private final Poller poller;
    private final RandomGenerator random;
    private volatile String waitingFor = "";

    MemberFormation(
            ClusterConfiguration cluster,
            IdentityFiles files,
            PeerBroadcaster others,
            Poller poller,
            RandomGenerator random) {
        this.cluster = cluster;
        this.files = files;
        this.others = others;
        this.poller = poller;
        this.random = random;
    }

    /** Waits until every other node has agreed and returns the new identity. Throws if any node rejects the request. */
    MemberIdentity form(BootstrapToken token) throws InterruptedException {
        check(token);
        var nonce = nonce(token.member());
        agreeWithAll(token, nonce);
        var identity = MemberIdentity.formedBy(token);
        files.write(identity);
        files.dropToken();
        LOG.info(
                "Initialized as member {} ({}) of cluster {}",
                token.label(),
                token.member(),
                ClusterIds.shortForm(token.clusterId()));
        return identity;
    }

    /** Returns the nodes that have not agreed yet, or an empty string if this node is not waiting for any. */
    String waitingFor() {
        return waitingFor;
    }

    private void check(BootstrapToken token) {
        if (!token.clusterId().equals(cluster.clusterId())) {
            throw new ConfigurationException(files.tokenPath() + " belongs to cluster "
                    + ClusterIds.shortForm(token.clusterId()) + ", but etc/cluster.properties is for cluster "
                    + ClusterIds.shortForm(cluster.clusterId()));
        }
        if (!token.label().equals(cluster.self())) {
            throw new ConfigurationException(files.tokenPath() + " is for node " + token.label()
                    + ", but etc/cluster.properties is for node " + cluster.self());
        }
        for (var label : token.members().keySet()) {
            if (!cluster.nodes().containsKey(label)) {
                throw new ConfigurationException(files.tokenPath() + " names a member " + label
                        + ", but there is no node." + label + " in etc/cluster.properties;"
                        + " the first file is the bootstrap token, which lists the cluster's initial nodes for the"
                        + " first start. Add the missing node to etc/cluster.properties, with the same endpoint as"
                        + " on the other nodes");
            }
        }
    }

    /**
     * Returns this member's nonce. The nonce is persisted, so that nodes that agreed before a crash agree again
     * afterward.
     */
    private UUID nonce(UUID member) {
        var before = files.forming();
        if (before.isPresent()) {
            if (!before.get().member().equals(member)) {
                throw new ConfigurationException(files.data() + " was being initialized as member "
                        + before.get().member() + ", but its bootstrap token is for member " + member);
            }
            return before.get().nonce();
        }
        var nonce = new UUID(random.nextLong(), random.nextLong());
        files.write(new FormationNonce(member, nonce));
        return nonce;
    }

    /**
     * Asks all other nodes until each has agreed. This includes nodes that joined later: if such nodes exist, the token
     * has been used before.
     */
    private void agreeWithAll(BootstrapToken token, UUID nonce) throws InterruptedException {
        var missing = cluster.others();
        while (true) {
            var silent = ask(missing, token, nonce);
            missing.keySet().retainAll(silent.keySet());
            var line = String.join(", ", missing.keySet());
            if (missing.isEmpty()) {
                waitingFor = line;
                return;
            }
            if (!line.equals(waitingFor)) {
                LOG.info("The cluster will be formed once all its nodes are up; waiting for {}: {}", line, silent);
                waitingFor = line;
            }
            poller.sleep(PAUSE);
        }
    }

    private Map<String, String> ask(Map<String, NodeAddress> nodes, BootstrapToken token, UUID nonce)
            throws InterruptedException {
        var silent = new LinkedHashMap<String, String>();
        var outcomes = others.ask(
                nodes,
                FormationService.NAME,
                asked -> new FormationRequest(
                                token.clusterId(),
                                token.label(),
                                token.member(),
                                nonce,
                                files.initialStateHash(),
                                asked)
                        .text());
        for (var outcome : outcomes.entrySet()) {
            if (outcome.getValue() instanceof Outcome.Refused refused) {
                throw new ConfigurationException("node " + outcome.getKey() + " (" + nodes.get(outcome.getKey())
                        + ") rejected the request to form the cluster: " + refused.reason());
            }
            if (outcome.getValue() instanceof Outcome.Silent none) {
                silent.put(outcome.getKey(), none.reason());
            }
        }
        return silent;
    }
}
