/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.administration;

import io.quorummq.cluster.ClusterRequest;
import io.quorummq.node.metadata.ReplicatedSessionStore;
import io.quorummq.node.shard.LeaderRequestRouter;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer service for administrative requests. It handles requests locally where any node can, and routes the others
 * to the leader.
 */
public final class ClusterService implements PeerService {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterService.class);

    private final LeaderRequestRouter leader;
    private final ClusterStatusCollector status;
    private final ReplicaVerifier verification;
    private final ClusterCommandHandler commands;
    private final BackupHandler backups;
    private final CertificateRenewalHandler certificates;
    private final ReplicatedSessionStore sessions;

    public ClusterService(
            LeaderRequestRouter leader,
            ClusterStatusCollector status,
            ReplicaVerifier verification,
            ClusterCommandHandler commands,
            BackupHandler backups,
            CertificateRenewalHandler certificates,
            ReplicatedSessionStore sessions) {
        this.leader = leader;
        this.status = status;
        this.verification = verification;
        this.commands = commands;
        this.backups = backups;
        this.certificates = certificates;
        this.sessions = sessions;
    }

    @Override
    public String name() {
        return ClusterRequest.SERVICE;
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] bytes) {
        ClusterRequest request;
        try {
            request = ClusterRequest.parse(bytes);
        } catch (IllegalArgumentException e) {
            return reject("invalid cluster request: " + e.getMessage());
        }
        try {
            return switch (request.command()) {
                case ClusterRequest.STATUS -> status.of(request);
                case ReplicaVerifier.HASH -> verification.hash(request);
                case ClusterRequest.BACKUP -> backups.write(request);
                case ClusterRequest.RENEW -> certificates.renew(request);
                case ClusterRequest.BARRIER -> leader.call(request, serving -> backups.barrier());
                case ClusterRequest.VERIFY -> leader.call(request, serving -> verification.verify());
                case ClusterRequest.ADD,
                        ClusterRequest.REPLACE,
                        ClusterRequest.REMOVE,
                        ClusterRequest.TRANSFER,
                        ClusterRequest.CREDENTIAL_LIST,
                        ClusterRequest.CREDENTIAL_ADD,
                        ClusterRequest.CREDENTIAL_ADD_WITH_ROLES,
                        ClusterRequest.CREDENTIAL_SET,
                        ClusterRequest.CREDENTIAL_ADD_TO_TENANT,
                        ClusterRequest.CREDENTIAL_REMOVE ->
                    leader.call(request, serving -> commands.perform(request, serving));
                case ReplicatedSessionStore.BEGIN, ReplicatedSessionStore.FIND, ReplicatedSessionStore.END ->
                    leader.call(request, serving -> sessions.perform(request, serving.files()));
                default -> reject("unknown command '" + request.command() + "'");
            };
        } catch (PeerRejectedException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IllegalArgumentException e) {
            return reject(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            LOG.warn("{} failed", request, e);
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<byte[]> reject(String reason) {
        return CompletableFuture.failedFuture(new PeerRejectedException(reason));
    }
}
