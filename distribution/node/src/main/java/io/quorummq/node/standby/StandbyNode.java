/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.site.Promotion;
import io.quorummq.control.site.Site;
import io.quorummq.control.site.SiteCommand;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteState;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.archive.LogBatch;
import io.quorummq.replication.archive.StandbyReplica;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node of a standby site. It follows the primary, and runs neither Raft nor an engine.
 *
 * <p>A promotion has two phases. The command line gives all nodes the same files and prepares each of them. A node then
 * decides by itself, when it sees that all are prepared or that another has decided.
 */
public final class StandbyNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyNode.class);

    private final InstanceDirectoryLock lock;
    private final SiteFiles files;
    private final ClusterConfiguration cluster;
    private final SiteClient client;
    private final StandbyFollower follower;
    private final SitePort port;

    /** The last status of each other node of this site. */
    private final Map<String, SiteStatus> siblings = new ConcurrentHashMap<>();

    private final Supplier<List<String>> configurationErrors;
    private volatile Optional<String> configurationProblem = Optional.empty();

    /**
     * Starts the node, or throws {@link ConfigurationException} if its directory or its port is in use.
     *
     * @param configurationErrors finds what would keep the instance from starting as a primary
     */
    public StandbyNode(InstanceDirectory home, Supplier<List<String>> configurationErrors) {
        this.configurationErrors = configurationErrors;
        checkConfiguration();
        files = new SiteFiles(home);
        cluster = files.cluster();
        lock = InstanceDirectoryLock.of(home);
        client = new SiteClient(files);
        follower = new StandbyFollower(files, new PrimaryConnection(files, cluster, client));
        try {
            port = new SitePort(
                    files,
                    cluster.own(),
                    this::status,
                    this::heard,
                    List.of(
                            SiteCommand.CHECK.handledBy(request -> requirePromotable()),
                            SiteCommand.FREEZE.handledBy(request -> follower.frozen(this::freeze)),
                            SiteCommand.CATCH_UP.handledBy(
                                    request -> follower.frozen(replica -> catchUp(replica, request.node()))),
                            SiteCommand.APPLIED.handledBy(
                                    request -> follower.frozen(replica -> appliedAfter(replica, request.indexes()))),
                            SiteCommand.PREPARE.handledBy(
                                    promotion -> follower.frozen(replica -> prepare(replica, promotion))),
                            SiteCommand.CANCEL.handledBy(this::cancel)));
        } catch (IOException e) {
            follower.close();
            client.close();
            lock.close();
            throw new ConfigurationException("cannot open the standby port: " + e.getMessage(), e);
        }
        follower.start();
        LOG.info(
                "Running as a standby of cluster {}, listening on {}",
                files.state().other().cluster(),
                endpoint());
    }

    /** Returns the endpoint of the standby port. */
    public NodeAddress endpoint() {
        return SiteClient.portOf(cluster.own());
    }

    /** The node follows regardless, because its copy is valuable whatever the configuration says. */
    private void checkConfiguration() {
        configurationProblem = configurationErrors.get().stream()
                .findFirst()
                .map(error -> "it could not start as a primary: " + error);
        configurationProblem.ifPresent(problem -> LOG.warn("This node cannot be promoted, because {}", problem));
    }

    private Empty requirePromotable() throws IOException {
        checkConfiguration();
        var problem = configurationProblem;
        if (problem.isPresent()) {
            throw new IOException(problem.get());
        }
        return Empty.INSTANCE;
    }

    private SiteStatus status() {
        var state = files.state();
        var applied = follower.applied();
        var isLeftOut = siblings.values().stream()
                .anyMatch(node -> node.role().isPromoted() && node.generation() > state.generation());
        var progress = isLeftOut && state.role() == SiteRole.STANDBY
                ? applied.progress()
                        .withProblem(
                                "its site was promoted without it: add a new node in its place with 'quorummq cluster add'")
                : configurationProblem
                        .filter(any -> applied.progress().problem().isEmpty())
                        .map(applied.progress()::withProblem)
                        .orElse(applied.progress());
        var generation = Math.max(
                state.generation(),
                Generation.latestOf(progress.indexes().stream().limit(1).toList())
                        .number());
        return new SiteStatus(
                Site.of(cluster),
                cluster.self(),
                state.role(),
                generation,
                state.promotion(),
                applied.seal(),
                applied.isConsistent(),
                progress);
    }

    private SiteCommand.Frozen freeze(StandbyReplica replica) {
        files.update(state -> requireStandby(state).withRole(SiteRole.STANDBY, null));
        return new SiteCommand.Frozen(status(), replica.hash());
    }

    private static SiteState requireStandby(SiteState state) {
        if (state.role().isPromoted()) {
            throw new IllegalStateException("it has already been promoted");
        }
        return state;
    }

    private SiteCommand.Frozen catchUp(StandbyReplica replica, String node) throws IOException, InterruptedException {
        freeze(replica);
        var request = new SiteCommand.LogRequest(
                cluster.clusterId(),
                cluster.self(),
                ReplicatedFeatureLevel.OWN,
                replica.applied().indexes());
        follower.apply(
                replica,
                LogBatch.of(ByteBuffer.wrap(client.call(cluster.address(node), SiteCommand.APPLIED, request))));
        return freeze(replica);
    }

    private static byte[] appliedAfter(StandbyReplica replica, List<Long> indexes) throws IOException {
        return replica.entriesAfter(indexes).encode();
    }

    private Empty prepare(StandbyReplica replica, Promotion promotion) throws IOException {
        if (!promotion.members().containsKey(cluster.self())
                || !promotion.hash().equals(replica.hash())) {
            throw new IOException("its files are not those that are being promoted; repeat the command");
        }
        replica.checkpoint();
        files.update(state -> {
            if (promotion.seal() != null && promotion.seal().equals(state.seal())) {
                throw new IllegalStateException("the switchover has been canceled; finish that with --cancel");
            }
            return requireStandby(state).withRole(SiteRole.PREPARED, promotion);
        });
        decideIfAllArePrepared();
        return Empty.INSTANCE;
    }

    private Empty cancel(SiteCommand.Seal seal) {
        files.update(state -> requireStandby(state)
                .withRole(SiteRole.STANDBY, null)
                .withSeal(seal.id() == null ? state.seal() : seal.id()));
        follower.resume();
        return Empty.INSTANCE;
    }

    private void heard(SiteStatus node) {
        if (!node.site().cluster().equals(cluster.clusterId())) {
            return;
        }
        siblings.put(node.node(), node);
        var decided = node.promotion();
        if (node.role().isPromoted()
                && decided != null
                && decided.members().containsKey(cluster.self())
                && decided.generation() > status().generation()) {
            follow(decided);
        } else {
            decideIfAllArePrepared();
        }
    }

    private void decideIfAllArePrepared() {
        files.update(state -> {
            var promotion = state.promotion();
            var isDecided = state.role() == SiteRole.PREPARED
                    && promotion != null
                    && promotion.members().keySet().stream()
                            .filter(label -> !label.equals(cluster.self()))
                            .map(siblings::get)
                            .allMatch(node -> node != null && promotion.equals(node.promotion()));
            return isDecided
                    ? state.withRole(SiteRole.PROMOTING, promotion)
                            .withGeneration(Objects.requireNonNull(promotion).generation())
                    : state;
        });
    }

    /** Joins a promotion that another node has decided, even if this node has taken back its preparation meanwhile. */
    private void follow(Promotion decided) {
        try {
            follower.frozen(replica -> {
                if (replica.hash().equals(decided.hash())) {
                    replica.checkpoint();
                    files.update(
                            state -> state.withRole(SiteRole.PROMOTING, decided).withGeneration(decided.generation()));
                }
                return Empty.INSTANCE;
            });
        } catch (IOException e) {
            LOG.debug("Cannot join the promotion of this site", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the node has been promoted, in which case it must be closed and started as a primary. */
    public boolean isPromoted() {
        return files.state().role().isPromoted();
    }

    @Override
    public void close() {
        port.close();
        follower.close();
        client.close();
        lock.close();
    }
}
