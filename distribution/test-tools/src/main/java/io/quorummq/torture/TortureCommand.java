/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.FaultCatalog;
import io.quorummq.torture.load.LoadDestinationKind;
import io.quorummq.torture.standby.StandbyFault;
import io.quorummq.torture.standby.StandbyTorture;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code torture} command, a fault-injection test. It injects every fault that this machine supports into a
 * temporary cluster under load, and checks that the delivery guarantees hold.
 */
@Command(
        name = "torture",
        description = "Run a fault-injection test. Creates a cluster on this machine, sends messages to"
                + " its queues and a topic over all protocols, injects faults, and checks what the clients"
                + " observed: no acknowledged message is lost, there are no forbidden duplicates, and no message"
                + " is delivered early. Exit code 0 means that all guarantees held.",
        mixinStandardHelpOptions = true)
public final class TortureCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final String ALL = "all";
    private static final int NODES_MIN = 3;
    private static final int LARGER_CLUSTER_SHARDS = 4;
    private static final int LARGER_SPREAD_CLUSTER_SHARDS = 2;
    private static final int RATE_MAX = 100_000;
    private static final int BODY_MIN = 64;
    private static final int BODY_MAX = 65_536;
    private static final int HEAP_MEGABYTES_PER_SHARD = 256;

    private final SecureRandom random;
    private final InstantSource clock;
    private final Map<String, String> environment;
    private final LongSupplier nanoTime;

    @Option(names = "--minutes", paramLabel = "N", description = "Stop injecting new faults after N minutes")
    private @Nullable Integer minutes;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of times each fault is injected, unless --minutes is given (default: 1)")
    private int rounds;

    @Option(names = "--seed", paramLabel = "S", description = "Random seed (default: chosen at random and printed)")
    private @Nullable Long seed;

    @Option(
            names = "--faults",
            paramLabel = "NAME",
            split = ",",
            defaultValue = ALL,
            description = "Comma-separated names of the faults to inject, or all for every fault that this machine"
                    + " supports (default: all)")
    private List<String> names = List.of(ALL);

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description =
                    "Number of nodes. With more than three and several shards, all also includes the faults that move replicas (default: 3)")
    private int nodes;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description =
                    "Number of shards, each with a tenant that runs the whole workload. With more than one, all also includes the faults for shards (default: 1, or 4 with more than three nodes)")
    private @Nullable Integer shards;

    @Option(
            names = "--spread",
            description =
                    "Add a tenant that runs the whole workload across the last shard and an additional one. all then splits its names instead of whole tenants, and --shards is 2 by default with more than three nodes")
    private boolean spread;

    @Option(
            names = "--standby",
            description =
                    "Run two sites of three nodes with a spread tenant, and inject the faults of a standby site instead of the others. Needs root. --shards is 2 by default, and splits add up to two more")
    private boolean standby;

    @Option(names = "--list", description = "List the faults and any prerequisites that this machine lacks, then exit")
    private boolean isList;

    @Option(
            names = "--longest",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Maximum time for which a fault is deliberately kept active (default: 10)")
    private int longest;

    @Option(
            names = "--pairs",
            description = "Combine every third fault with a lossy network or a slow disk on the leader")
    private boolean pairs;

    @Option(
            names = "--allow-long-outages",
            description = "Report an outage or slowdown that exceeds its limit without failing the run, as on a"
                    + " busy machine. The cluster must still recover within five more minutes")
    private boolean allowsLongOutages;

    @Option(
            names = "--node-outages",
            description = "Also report the outage of each node, measured by a CMQ and an AMQP producer that stay on it")
    private boolean measuresNodeOutages;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "400",
            description = "Total messages per second across all protocols, counting each copy that a"
                    + " subscription receives (default: 400)")
    private int rate;

    @Option(
            names = "--load",
            paramLabel = "KIND",
            defaultValue = "all",
            description =
                    "Destinations to send to: queues, topic (in batches, for high rates) or all. applications runs"
                            + " only the clients that report what each library notices of a failover (default: all)")
    private LoadDestinationKind outlets = LoadDestinationKind.ALL;

    @Option(
            names = "--message-size",
            paramLabel = "BYTES",
            defaultValue = "512",
            description = "Size of each message (default: 512)")
    private int messageSize;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description =
                    "Heap size of each node, in the format of -Xmx (default: 256m for each shard, and 128m for each split fault)")
    private @Nullable String heap;

    @Option(
            names = "--optimizing-compiler",
            description = "Run the nodes with the optimizing JIT compiler, as in production. Startup is slower, but"
                    + " a large backlog is processed faster")
    private boolean usesOptimizingCompiler;

    @Mixin
    private BacklogOptions backlog = new BacklogOptions();

    @Option(
            names = "--election-timeout",
            paramLabel = "MS",
            defaultValue = "1500",
            description = "Time after which an unresponsive leader is replaced, in milliseconds (default: 1500)")
    private int electionTimeout;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Directory in which to create the cluster. It must not exist yet and is deleted"
                    + " afterward (default: in the system's temporary directory)")
    private @Nullable Path directory;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /**
     * Creates the command. A seed is chosen at random if none is given. If the environment has CI=true, an unsupported
     * fault is an error instead of being skipped.
     */
    public TortureCommand(
            SecureRandom random, InstantSource clock, Map<String, String> environment, LongSupplier nanoTime) {
        this.random = random;
        this.clock = clock;
        this.environment = Map.copyOf(environment);
        this.nanoTime = nanoTime;
    }

    @Override
    public Integer call() throws Exception {
        var out = spec.commandLine().getOut();
        if (isList) {
            list(out);
            return 0;
        }
        if (standby) {
            return new StandbyTorture(standbySettings(), out, clock, random).run() ? 0 : FAILED;
        }
        return new TortureRun(settings(out), out, nanoTime, clock, random).run() ? 0 : FAILED;
    }

    private void list(PrintWriter out) {
        if (standby) {
            Stream.of(StandbyFault.values()).forEach(fault -> out.printf("%-34s %s%n", fault, fault.description()));
            return;
        }
        for (var fault : known(true)) {
            var missing = missing(fault);
            out.printf("%-34s %s%n", fault.name(), fault.description());
            if (!missing.isEmpty()) {
                out.printf("%-34s   not supported on this machine: %s%n", "", String.join("; ", missing));
            }
        }
    }

    private StandbyTorture.Settings standbySettings() throws IOException {
        requireCommonOptions();
        int shardCount = Objects.requireNonNullElse(shards, 2);
        require("--shards", shardCount, 1, StandbyTorture.SHARDS_MAX);
        if (measuresNodeOutages) {
            throw invalidOption("--node-outages", "not with --standby");
        }
        if (outlets == LoadDestinationKind.APPLICATIONS) {
            throw invalidOption("--load=applications", "not with --standby");
        }
        if (nodes != NODES_MIN || spread || pairs) {
            throw invalidOption("--standby", "not with --nodes, --spread or --pairs");
        }
        var known = List.of(StandbyFault.values());
        var faults = names.equals(List.of(ALL))
                ? known
                : names.stream()
                        .map(name -> known.stream()
                                .filter(fault -> fault.toString().equals(name))
                                .findAny()
                                .orElseThrow(() ->
                                        invalidOption("--faults=" + name, "all, or with --standby some of " + known)))
                        .toList();
        var cluster = ClusterSettings.plain(InstallationDirectory.ofThisProcess(), clusterDirectory())
                .withJavaOptions(
                        "-Xmx" + Objects.requireNonNullElse(heap, (shardCount + 2) * HEAP_MEGABYTES_PER_SHARD + "m")
                                + (usesOptimizingCompiler ? "" : TortureRun.SHORT_LIVED))
                .withProperties(Map.of(
                        "quorummq.raft.election.timeout.millis",
                        Integer.toString(electionTimeout),
                        "quorummq.raft.checkpoint.interval.seconds",
                        TortureRun.CHECKPOINT_SECONDS));
        return new StandbyTorture.Settings(
                cluster,
                shardCount,
                seed == null ? random.nextLong(Integer.MAX_VALUE) : seed,
                faults,
                minutes == null ? Duration.ZERO : Duration.ofMinutes(minutes),
                rounds,
                rate,
                Duration.ofSeconds(longest));
    }

    private void requireCommonOptions() {
        require("--minutes", minutes == null ? 1 : minutes, 1, 7 * 24 * 60);
        require("--rounds", rounds, 1, 100_000);
        require("--longest", longest, 1, 3600);
        require("--rate", rate, 1, RATE_MAX);
        require("--message-size", messageSize, BODY_MIN, BODY_MAX);
        require("--election-timeout", electionTimeout, 100, 60_000);

        if (heap != null && !heap.matches("[1-9][0-9]{0,6}[mg]")) {
            throw invalidOption("--heap=" + heap, "a number followed by m or g");
        }
    }

    TortureSettings settings(PrintWriter out) throws IOException {
        requireCommonOptions();
        require("--nodes", nodes, NODES_MIN, LocalCluster.NODES_MAX);
        require("--shards", shardCount(), 1, ReplicationSettings.SHARDS_MAX - spreadShards());
        if (outlets == LoadDestinationKind.APPLICATIONS && (shardCount() > 1 || spread || measuresNodeOutages)) {
            throw invalidOption("--load=applications", "only with one shard, and not with --spread or --node-outages");
        }
        var faults = faults(out);
        return new TortureSettings(
                clusterDirectory(),
                nodes,
                shardCount(),
                spread,
                seed == null ? random.nextLong(Integer.MAX_VALUE) : seed,
                faults,
                minutes == null ? Duration.ZERO : Duration.ofMinutes(minutes),
                rounds,
                pairs,
                allowsLongOutages,
                measuresNodeOutages,
                rate,
                outlets,
                messageSize,
                heap == null ? defaultHeap(faults) : heap,
                usesOptimizingCompiler,
                electionTimeout);
    }

    private int shardCount() {
        var inLargerCluster = spread ? LARGER_SPREAD_CLUSTER_SHARDS : LARGER_CLUSTER_SHARDS;
        return Objects.requireNonNullElse(shards, nodes == NODES_MIN ? 1 : inLargerCluster);
    }

    /** Returns the number of shards that {@code --spread} adds before the load starts. */
    private int spreadShards() {
        return spread ? 1 : 0;
    }

    private String defaultHeap(List<Fault> faults) {
        var splits = faults.stream().filter(Fault::addsShard).count();
        return ((long) (shardCount() + spreadShards()) * HEAP_MEGABYTES_PER_SHARD
                        + splits * HEAP_MEGABYTES_PER_SHARD / 2)
                + "m";
    }

    private Path clusterDirectory() throws IOException {
        var place = directory;
        if (place == null) {
            return Files.createTempDirectory("quorummq-torture-").resolve("cluster");
        }
        if (Files.exists(place)) {
            throw invalidOption("--directory=" + place, "a directory that does not exist yet");
        }
        return place.toAbsolutePath().normalize();
    }

    private List<Fault> faults(PrintWriter out) {
        var isAll = names.equals(List.of(ALL));
        var chosen = new ArrayList<Fault>();
        for (var fault : isAll ? allThatFit() : named()) {
            requireFit(fault);
            var missing = missing(fault);
            if (missing.isEmpty()) {
                chosen.add(fault);
            } else if (isAll && !"true".equals(environment.get("CI"))) {
                out.println("*** " + fault.name() + " is SKIPPED: " + String.join("; ", missing) + " ***");
            } else {
                throw invalidOption("--faults: " + fault.name(), String.join("; ", missing));
            }
        }
        return chosen;
    }

    private List<Fault> allThatFit() {
        return known(shardCount() + spreadShards() > 1).stream()
                .filter(fault -> nodes >= fault.nodesMin() && fault.addedNodes() == 0)
                .filter(this::fitsLoad)
                // Splitting both names and whole tenants would add more shards than one machine can run.
                .filter(fault -> fault.needsSpreadTenant() ? spread : !(spread && fault.addsShard()))
                .toList();
    }

    private boolean fitsLoad(Fault fault) {
        return outlets != LoadDestinationKind.APPLICATIONS || fault.isSimpleFailover();
    }

    private void requireFit(Fault fault) {
        var forFault = " for the fault " + fault.name();
        if (!fitsLoad(fault)) {
            throw invalidOption("--load=applications", "queues, topic or all" + forFault);
        }
        if (nodes < fault.nodesMin()) {
            throw invalidOption("--nodes=" + nodes, fault.nodesMin() + " or more" + forFault);
        }
        if (nodes + fault.addedNodes() > LocalCluster.NODES_MAX) {
            throw invalidOption(
                    "--nodes=" + nodes, "at most " + (LocalCluster.NODES_MAX - fault.addedNodes()) + forFault);
        }
        if (shardCount() + spreadShards() < fault.shardsMin()) {
            throw invalidOption(
                    "--shards=" + shardCount(), (fault.shardsMin() - spreadShards()) + " or more" + forFault);
        }
        if (fault.needsSpreadTenant() && !spread) {
            throw invalidOption("--faults=" + String.join(",", names), fault.name() + " only with --spread");
        }
        if (fault.addedNodes() > 0 && (names.size() > 1 || rounds > 1 || minutes != null)) {
            throw invalidOption(
                    "--faults=" + String.join(",", names),
                    fault.name() + " only as the single fault of one round, without --minutes");
        }
    }

    private List<Fault> known(boolean includesShardFaults) {
        try {
            var catalog = FaultCatalog.upTo(Duration.ofSeconds(longest), backlog.size());
            return (includesShardFaults ? catalog.complete(Duration.ofSeconds(longest)) : catalog).all();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private List<Fault> named() {
        var known = known(true).stream().collect(Collectors.toMap(Fault::name, fault -> fault));
        var chosen = new ArrayList<Fault>();
        for (var name : names) {
            var fault = known.get(name);
            if (fault == null) {
                throw invalidOption(
                        "--faults=" + name,
                        "all, or some of "
                                + String.join(
                                        ", ", known.keySet().stream().sorted().toList()));
            }
            chosen.add(fault);
        }
        return chosen;
    }

    private static List<String> missing(Fault fault) {
        return fault.prerequisites().stream()
                .sorted()
                .map(FaultPrerequisite::missing)
                .flatMap(Optional::stream)
                .toList();
    }

    private void require(String option, int value, int least, int most) {
        if (value < least || value > most) {
            throw invalidOption(option + "=" + value, least + " to " + most);
        }
    }

    private ParameterException invalidOption(String what, String allowed) {
        return new ParameterException(spec.commandLine(), what + ", allowed: " + allowed);
    }
}
