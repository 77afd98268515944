/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Answers the request that each founding node of a new cluster sends to all others at its very first start, and records
 * that start on disk. A node that later loses its data and claims another first start is rejected, because it could
 * vote twice in a Raft election. This service runs on the port between nodes, even before this node has its own
 * identity.
 */
public final class FormationService implements PeerService {
    static final String NAME = "formation";

    private final ClusterConfiguration cluster;
    private final IdentityFiles files;
    private final FormedMembers formed;
    private final Executor executor;

    /**
     * Creates the service.
     *
     * @param executor runs the work that blocks on the disk
     */
    public FormationService(ClusterConfiguration cluster, IdentityFiles files, Executor executor) {
        this.cluster = cluster;
        this.files = files;
        this.formed = new FormedMembers(files.formedMembers());
        this.executor = executor;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        agree(FormationRequest.parse(new String(request, UTF_8)));
                        return new byte[0];
                    } catch (PeerRejectedException refusal) {
                        throw new CompletionException(refusal);
                    } catch (ConfigurationException e) {
                        throw new CompletionException(new PeerRejectedException(String.valueOf(e.getMessage())));
                    }
                },
                executor);
    }

    private void agree(FormationRequest request) throws PeerRejectedException {
        var label = request.label();
        if (!request.clusterId().equals(cluster.clusterId())) {
            throw new PeerRejectedException("this node belongs to cluster " + ClusterIds.shortForm(cluster.clusterId())
                    + ", node " + label + " to cluster " + ClusterIds.shortForm(request.clusterId()));
        }
        if (!request.asked().equals(cluster.self())) {
            throw new PeerRejectedException("this is node " + cluster.self() + ", not " + request.asked() + ": node."
                    + request.asked() + " in etc/cluster.properties of node " + label + " has the wrong endpoint");
        }
        if (label.equals(cluster.self())) {
            throw new PeerRejectedException("this is node " + label + " itself: two nodes have the same id");
        }
        var initial = initialMembers().get(label);
        if (initial == null) {
            // A node that joined later did not witness the formation, so it must not vouch for something that it cannot
            // know.
            throw new PeerRejectedException("node " + cluster.self() + " did not take part in the formation of member "
                    + label
                    + " (the first start of the cluster) and cannot confirm that this is its first start rather than a restart after data loss; run: quorummq cluster replace "
                    + label);
        }
        if (!initial.equals(request.member())) {
            throw new PeerRejectedException("member " + label + " is " + initial + " here, not " + request.member()
                    + ": its instance directory was not created together with this node's");
        }
        if (!request.begins().equals(files.initialStateHash())) {
            throw new PeerRejectedException(
                    "node " + label + " starts with " + describeInitialState(request.begins()) + ", but node "
                            + cluster.self() + " starts with " + describeInitialState(files.initialStateHash())
                            + ": either all nodes of a new cluster must be restored from the same backup, or none."
                            + " For a point in time, give each the --until and --indexes that the first restore printed");
        }
        if (!formed.remember(request.member(), request.nonce())) {
            throw new PeerRejectedException(
                    "member " + label + " was formed before and lost its data; run: quorummq cluster replace " + label);
        }
    }

    private static String describeInitialState(String begins) {
        return begins.equals(IdentityFiles.WITH_NOTHING) ? "nothing" : "the files of the backup " + begins;
    }

    /**
     * Returns the initial members of the cluster. The map is empty if this node was not one of them or has no data that
     * records them.
     */
    private Map<String, UUID> initialMembers() {
        // Read the token first, because it is deleted only after the identity has been written.
        var token = files.token();
        return files.identity()
                .map(MemberIdentity::initialMembers)
                .or(() -> token.map(BootstrapToken::members))
                .orElse(Map.of());
    }
}
