/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.peer.PeerClient;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines this node's member identity before the node participates in anything. The identity is the one stored on
 * disk, the one created from the bootstrap token, or the one assigned by an admission. A node that has none of these
 * does not start.
 */
public final class IdentityResolver {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityResolver.class);

    private final ClusterConfiguration cluster;
    private final IdentityFiles files;
    private final MemberFormation formation;
    private final AdmissionClient admission;

    /**
     * Creates a resolver.
     *
     * @param peers calls the other nodes; this node's own {@link FormationService} must already be reachable,
     *     because they may call it too
     * @param random generates the nonce with which this member is formed
     */
    public IdentityResolver(
            ClusterConfiguration cluster,
            IdentityFiles files,
            PeerClient peers,
            Poller poller,
            RandomGenerator random) {
        this.cluster = cluster;
        this.files = files;
        var others = new PeerBroadcaster(peers);
        formation = new MemberFormation(cluster, files, others, poller, random);
        admission = new AdmissionClient(cluster, files, others, poller);
    }

    /**
     * Returns this node's identity, waiting for other nodes for as long as necessary. The identity is on disk when this
     * method returns.
     *
     * @throws ConfigurationException if this node must not start; the message names the command that fixes the
     *     problem
     */
    public MemberIdentity identify() throws InterruptedException {
        var identity = files.identity();
        if (identity.isPresent()) {
            return resume(identity.get());
        }
        if (files.holdsUnknownShards()) {
            throw new ConfigurationException(files.identityPath() + " is missing although " + files.data()
                    + " holds messages: restore it, or empty " + files.data() + " and run 'quorummq cluster replace "
                    + cluster.self() + "' on another node");
        }
        var token = files.token();
        return token.isPresent() ? formation.form(token.get()) : admission.admit();
    }

    /** Returns a description of what {@link #identify} is waiting for, or empty if it is not waiting. */
    public Optional<String> waitingFor() {
        if (!formation.waitingFor().isEmpty()) {
            return Optional.of(
                    "waiting for " + formation.waitingFor() + ": a cluster is formed when all its nodes are up");
        }
        return admission.isWaiting()
                ? Optional.of("waiting for the leader to confirm whether this node was admitted")
                : Optional.empty();
    }

    private MemberIdentity resume(MemberIdentity identity) {
        if (!identity.clusterId().equals(cluster.clusterId())) {
            throw new ConfigurationException(files.data() + " belongs to cluster "
                    + ClusterIds.shortForm(identity.clusterId()) + ", but etc/cluster.properties is for cluster "
                    + ClusterIds.shortForm(cluster.clusterId()));
        }
        if (!identity.label().equals(cluster.self())) {
            throw new ConfigurationException(files.data() + " is the data of node " + identity.label()
                    + ", but etc/cluster.properties is for node " + cluster.self());
        }
        var token = files.token();
        if (token.isPresent()) {
            if (!token.get().clusterId().equals(identity.clusterId())) {
                throw new ConfigurationException(files.tokenPath() + " is for cluster "
                        + ClusterIds.shortForm(token.get().clusterId()) + ", but " + files.data()
                        + " belongs to cluster " + ClusterIds.shortForm(identity.clusterId())
                        + "; remove the token file");
            }
            // The node crashed before deleting the token, or the bundle was copied over valid data. The identity takes
            // precedence.
            LOG.info("Deleting unused bootstrap token {}", files.tokenPath());
        }
        files.dropToken();
        return identity;
    }
}
