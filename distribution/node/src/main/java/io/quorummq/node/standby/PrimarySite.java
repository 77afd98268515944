/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.StandbyLag;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.recovery.LogShipper;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.control.site.Promotion;
import io.quorummq.control.site.Site;
import io.quorummq.control.site.SiteCommand;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteState;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A primary node's part in a pairing. It opens the standby port while the cluster has a standby, reports the lag, and
 * notices when the other site has taken over.
 */
public final class PrimarySite implements NodeService {
    /** Pairs the cluster with a standby. */
    public static final CommandType<PairRequest, Empty> PAIR = CommandType.audited(
            "standby-create", Target.METADATA_LEADER, PairRequest.class, Empty.class, Duration.ofSeconds(30));

    /** Responds whether the cluster had a standby. */
    public static final CommandType<Empty, Boolean> UNPAIR = CommandType.audited(
            "standby-remove", Target.METADATA_LEADER, Empty.class, Boolean.class, Duration.ofSeconds(30));

    private static final Logger LOG = LoggerFactory.getLogger(PrimarySite.class);

    private final SiteFiles files;
    private final ClusterConfiguration cluster;
    private final NodeAddress address;
    private final Shard metadata;
    private final ClusterFiles replicated;
    private final PrimaryCommands commands;
    private final BooleanSupplier isReady;
    private final InstantSource wall;
    private final List<String> services;

    /** The files of each shard for which this node has last started an engine. */
    private final Map<Integer, LeaderFiles> engines = new ConcurrentHashMap<>();

    private volatile StandbyLagTracker tracker;
    private volatile long sealedMillis;
    private volatile Optional<String> portProblem = Optional.empty();
    private @Nullable SitePort port;
    private @Nullable FileId readPairing;
    private @Nullable RemovedStandby removed;
    private boolean isClosed;

    /** Holds a {@link SitePairing} as JSON, or in a dry run null to ask whether the cluster can be paired. */
    public record PairRequest(@Nullable String pairing, boolean isDryRun) {}

    /** The parts of a node that its standby depends on. */
    public record Components(
            Shards shards,
            ReplicatedLayout layout,
            ReplicatedFeatureLevel level,
            LogShipper shipper,
            PeerClient peers,
            List<String> services) {}

    /**
     * Creates the service, or throws {@link ConfigurationException} if the instance is not a primary.
     *
     * @param address the endpoint of this node's peer port
     */
    public PrimarySite(
            InstanceDirectory home, NodeAddress address, Components node, BooleanSupplier isReady, InstantSource wall) {
        files = new SiteFiles(home);
        if (files.role().filter(role -> role != SiteRole.PRIMARY).isPresent()) {
            throw new ConfigurationException(
                    home.directory() + " is a node of a standby site, which only 'quorummq run' can start");
        }
        this.address = address;
        this.isReady = isReady;
        this.wall = wall;
        cluster = files.cluster();
        services = node.services();
        metadata = node.shards().metadata();
        replicated = new ClusterFiles(this::store);
        commands = new PrimaryCommands(files, node.shards(), node.layout(), node.level(), node.shipper(), node.peers());
        tracker = new StandbyLagTracker(wall);
    }

    private Store store() {
        return metadata.state().store();
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(PAIR, (request, context) -> pair(request, context.files())),
                CommandHandler.of(UNPAIR, (request, context) -> unpair(context.files())),
                CommandHandler.of(ShardSeal.STEP, (request, context) -> seal(context.shard(), request)));
    }

    /** A seal and the end of the pairing exclude each other, because a cluster without a standby port cannot be unsealed. */
    private synchronized CompletableFuture<Boolean> seal(Shard shard, SiteCommand.Seal request) throws IOException {
        var leader = shard.serving();
        var isUnpaired = shard.number() == 0
                && leader.isPresent()
                && !isPaired(leader.get().files());
        return isUnpaired ? CompletableFuture.completedFuture(false) : ShardSeal.step(shard, request);
    }

    /** Returns whether the new leader of a shard must start no engine, because the other site takes over or has. */
    public boolean isHandedOver(int shard, LeaderFiles leader) throws IOException {
        var switchover =
                files.find().map(SiteState::promotion).map(Promotion::seal).orElse(null);
        if (ShardSeal.holds(leader, cluster.clusterId(), switchover)) {
            return true;
        }
        engines.put(shard, leader);
        return isDemoted();
    }

    private synchronized CompletableFuture<Empty> pair(PairRequest request, LeaderFiles leader)
            throws PeerRejectedException, IOException {
        if (isPaired(leader)) {
            throw new PeerRejectedException(
                    "the cluster already has a standby site: remove it first with 'quorummq standby remove'");
        }
        var text = request.pairing();
        if (text == null) {
            return CompletableFuture.completedFuture(Empty.INSTANCE);
        }
        if (parse(text).isEmpty()) {
            throw new PeerRejectedException("the pairing does not name this cluster and one other");
        }
        return leader.replace(SitePairing.FILE, UTF_8.encode(text)).thenApply(written -> Empty.INSTANCE);
    }

    /** An empty file tells the other nodes that the pairing is gone, which a missing one on a lagging node would not. */
    private synchronized CompletableFuture<Boolean> unpair(LeaderFiles leader)
            throws PeerRejectedException, IOException {
        if (leader.find(ShardSeal.FILE).isPresent()) {
            throw new PeerRejectedException("a switchover is running: finish or cancel it first");
        }
        return isPaired(leader)
                ? leader.replace(SitePairing.FILE, UTF_8.encode("\n")).thenApply(written -> true)
                : CompletableFuture.completedFuture(false);
    }

    private boolean isPaired(LeaderFiles leader) throws IOException {
        return leader.readAll(SitePairing.FILE)
                .flatMap(bytes -> parse(UTF_8.decode(bytes).toString()))
                .isPresent();
    }

    private Optional<SitePairing> parse(String text) {
        return Optional.of(text)
                .filter(json -> !json.isBlank())
                .map(json -> JsonCodec.parse(json, SitePairing.class))
                .filter(pairing -> pairing.partnerOf(cluster.clusterId()).isPresent());
    }

    /** Opens the port before the replicas, so that the other nodes of a promotion see that it has been decided. */
    @Override
    public synchronized void start() {
        openPort();
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("serve the standby site", this::check));
    }

    private synchronized void check() {
        if (isClosed || isDemoted()) {
            return;
        }
        var isCurrent = isReady.getAsBoolean();
        try {
            followPairing();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (files.find().isPresent()) {
            recordSeal();
            openPort();
            tracker.measure(commands.shipper());
        }
        // A replica that is catching up may show a pairing that has ended long ago.
        if (isCurrent) {
            tellRemovedStandby();
        }
    }

    private void tellRemovedStandby() {
        if (removed == null && files.removed().role().isPresent()) {
            removed = new RemovedStandby(files.removed());
        }
        try {
            if (removed != null && removed.tell(wall.instant(), tracker.heardEndpoints())) {
                closeRemoved();
            }
        } catch (IOException e) {
            closeRemoved();
            throw new UncheckedIOException(e);
        }
    }

    private void closeRemoved() {
        if (removed != null) {
            removed.close();
            removed = null;
        }
    }

    private void followPairing() throws IOException {
        var version = replicated.version(SitePairing.FILE).filter(found -> !found.equals(readPairing));
        var text = version.flatMap(replicated::text);
        if (text.isEmpty()) {
            return;
        }
        var pairing = parse(text.get());
        if (!pairing.map(SitePairing::id).equals(files.find().map(SiteState::pairing))) {
            closeRemoved();
            closePort();
            if (files.find().isPresent()) {
                files.leave(wall.instant());
            }
            if (pairing.isPresent()) {
                files.join(
                        pairing.get(),
                        SiteRole.PRIMARY,
                        Generation.ofIndex(store().applied().index()).number());
            }
            tracker = new StandbyLagTracker(wall);
        }
        readPairing = version.orElseThrow();
    }

    /** Leaves the state as it is while the replica is closed. */
    private void recordSeal() {
        if (replicated.version(SitePairing.FILE).isPresent()) {
            var seal = ShardSeal.in(this::store, cluster.clusterId())
                    .map(ShardSeal::id)
                    .orElse(null);
            sealedMillis = seal == null ? 0 : store().clockMillis();
            files.update(state -> state.role() == SiteRole.PRIMARY ? state.withSeal(seal) : state);
        }
    }

    private void openPort() {
        if (port == null && files.find().isPresent()) {
            try {
                files.announce(address);
                port = new SitePort(files, address, this::status, this::heard, commands.services());
                portProblem = Optional.empty();
            } catch (IOException e) {
                if (portProblem.isEmpty()) {
                    LOG.error("Failed to open the standby port: {}. Will keep retrying.", e.getMessage());
                }
                portProblem = Optional.of(cluster.self() + ": the standby port cannot be opened: " + e.getMessage());
            }
        }
    }

    private SiteStatus status() {
        var state = files.state();
        var nodes = metadata.members().stream().collect(Collectors.toMap(Member::label, Member::peerAddress));
        if (nodes.size() == 1) {
            nodes.replace(cluster.self(), address);
        }
        var site = nodes.containsKey(cluster.self()) ? new Site(cluster.clusterId(), nodes) : Site.of(cluster, address);
        var recovered = commands.layout().current().dataShards().stream()
                .mapToInt(shard -> shard.generation().number())
                .max()
                .orElse(0);
        return new SiteStatus(
                site,
                cluster.self(),
                state.role(),
                state.generation(),
                state.promotion(),
                state.seal(),
                state.seal() == null && isReady.getAsBoolean(),
                SiteStatus.Progress.NONE,
                Optional.of(new SiteStatus.Details(
                        false,
                        state.sealedFiles(recovered, sealedMillis).filter(known -> known.untilMillis() > 0),
                        services,
                        List.of())));
    }

    private void heard(SiteStatus node) {
        if (node.generation() > files.state().generation() && !isDemoted()) {
            recordSeal();
            if (files.update(state -> state.afterHearing(node)).role() == SiteRole.PRIMARY) {
                return;
            }
            engines.values().forEach(leader -> leader.fence("the other site has taken over"));
            LOG.warn(
                    "Node {} of cluster {} knows of a newer primary, so this node stops serving and becomes a standby",
                    node.node(),
                    ClusterIds.shortForm(node.site().cluster()));
        } else if (node.site().cluster().equals(cluster.clusterId())) {
            tracker.heardSibling(node);
        } else if (!node.role().isPromoted()) {
            tracker.heard(node);
        }
    }

    /** Returns whether another site has taken over, in which case this node must be closed at once. */
    public boolean isDemoted() {
        return files.role().equals(Optional.of(SiteRole.DEMOTING));
    }

    /** Returns the lag of the standby site, if there is one. */
    public Optional<StandbyLag> lag() {
        return files.find().map(state -> tracker.lag(state.other()));
    }

    /** Only one node reports on the standby, because all of them see the same. */
    @Override
    public List<String> warnings() {
        var warnings = new ArrayList<>(portProblem.stream().toList());
        files.find().filter(state -> metadata.otherLeader().isEmpty()).ifPresent(state -> {
            if (state.seal() != null) {
                warnings.add(
                        "the cluster is sealed for a switchover and serves no clients: repeat 'quorummq standby switchover' on the standby, or add --cancel");
            }
            warnings.addAll(tracker.warnings(state.other()));
            warnings.addAll(tracker.differences(status()));
        });
        return warnings;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        StandbyMeters.bindPrimary(registry, this::lag, () -> tracker.unverifiedCopies());
    }

    private void closePort() {
        if (port != null) {
            port.close();
            port = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        closeRemoved();
        closePort();
    }
}
