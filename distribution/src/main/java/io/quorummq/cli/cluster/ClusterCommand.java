/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.output.TimeLeft;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.cluster.ClusterConnector.Session;
import io.quorummq.config.CertificateAuthority;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.HostName;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.NodeOption;
import io.quorummq.config.PortSettings;
import io.quorummq.config.ShellQuoter;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.AddNodeRequest;
import io.quorummq.control.protocol.AdminRequests.AutoSplitRequest;
import io.quorummq.control.protocol.AdminRequests.CopiesRequest;
import io.quorummq.control.protocol.AdminRequests.DrainRequest;
import io.quorummq.control.protocol.AdminRequests.MaintenanceRequest;
import io.quorummq.control.protocol.AdminRequests.NodeRequest;
import io.quorummq.control.protocol.AdminRequests.ReplaceNodeRequest;
import io.quorummq.control.protocol.AdminRequests.ZoneRequest;
import io.quorummq.control.protocol.AdmissionResponse;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code cluster} commands, which manage the nodes of a running cluster and the placement of its replicas from any
 * of its instances.
 */
@Command(
        name = "cluster",
        addMethodSubcommands = false,
        description = "Inspect, verify and change the nodes of a running cluster from any of its instances.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
public final class ClusterCommand extends CliCommand implements Runnable {

    private static final Duration RESUME_MAX = Duration.ofMinutes(5);
    private static final int REPLICAS_MIN = 3;
    private static final int PORT_USUAL = NodeAddress.USUAL_PORT;

    private final ClusterConnector connector;
    private final InstantSource clock;
    private final SecureRandom random;
    private final Poller poller;

    /**
     * Creates the command, which reaches the cluster through the given connector.
     *
     * @param random generates the keys for certificates, which are valid from the clock's current time
     */
    public ClusterCommand(ClusterConnector connector, InstantSource clock, SecureRandom random, Poller poller) {
        this.connector = connector;
        this.clock = clock;
        this.random = random;
        this.poller = poller;
    }

    @Override
    public void run() {
        throw usageError(
                "missing subcommand: status, plan, add, drain, remove, replace, copies, zone, maintenance, auto-split,"
                        + " transfer, resume, verify or renew-certificates");
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Show the leader and the replication progress and state of every replica. Exits"
                    + " with code 1 if there is no leader.")
    int status(@Mixin StatusOptions options) {
        return options.print(connector, spec.commandLine());
    }

    @Command(
            name = "plan",
            mixinStandardHelpOptions = true,
            description = "Show which nodes have the replicas of the shards, the running and planned moves, the"
                    + " next automatic split, and the obstacles.")
    int plan(
            @Mixin HomeOption home,
            @Option(names = "--json", description = "Print JSON") boolean isJson,
            @Option(
                            names = "--wait",
                            description = "Wait until no move is running or planned. Exits with code 1 after the"
                                    + " timeout.")
                    boolean isWaiting,
            @Option(
                            names = "--timeout",
                            paramLabel = "SECONDS",
                            defaultValue = "600",
                            description = "With --wait: seconds to wait (default: 600)")
                    int seconds)
            throws InterruptedException {
        try (var session = connector.open(home.home())) {
            var placement = isWaiting
                    ? new PlacementWaiter(session.client(), poller, isJson ? err() : out())
                            .awaitSettled(Duration.ofSeconds(seconds))
                    : session.client().call(Call.of(AdminCommands.PLAN));
            if (isJson) {
                print(JsonCodec.bytes(placement));
            } else {
                new PlacementPrinter(placement, out()).printPlan();
            }
            return isWaiting && !placement.isSettled()
                    ? fail("moves are still running or planned after " + seconds
                            + " s; they continue in the background")
                    : 0;
        }
    }

    @Command(
            name = "copies",
            mixinStandardHelpOptions = true,
            description = "Set the number of replicas of each data shard. Shard 0 always has a replica on every node.")
    void copies(
            @Mixin HomeOption home,
            @Parameters(paramLabel = "N|all", description = "3 to 15, or all for a replica on every node")
                    String count) {
        var isAll = count.equals(CopiesRequest.ALL);
        var number = count.matches("[0-9]{1,2}") ? Integer.parseInt(count) : 0;
        if (!isAll && (number < REPLICAS_MIN || number > ClusterConfiguration.NODES_MAX)) {
            throw new ConfigurationException("cluster copies " + count + "; allowed: " + REPLICAS_MIN + " to "
                    + ClusterConfiguration.NODES_MAX + ", or all");
        }
        changePlacement(
                home,
                Call.of(AdminCommands.COPIES, new CopiesRequest(count)),
                "Set the number of replicas of each data shard to " + count);
    }

    @Command(
            name = "zone",
            mixinStandardHelpOptions = true,
            description = "Assign a node to a zone, such as a rack or a data center. The replicas of a data shard are"
                    + " placed in different zones.")
    void zone(
            @Mixin HomeOption home,
            @Parameters(index = "0", paramLabel = "ID", description = "ID of the node") String label,
            @Parameters(index = "1", arity = "0..1", paramLabel = "ZONE", description = "Name of the zone") @Nullable
                    String zone,
            @Option(names = "--clear", description = "Remove the node from its zone, so that it is a zone of its own")
                    boolean isCleared) {
        if (isCleared == (zone != null)) {
            throw new ConfigurationException("cluster zone " + label + " needs either ZONE or --clear");
        }
        changePlacement(
                home,
                Call.of(AdminCommands.ZONE, new ZoneRequest(label, zone)),
                zone == null ? "Cleared the zone of " + label : "Assigned " + label + " to zone " + zone);
    }

    @Command(
            name = "drain",
            mixinStandardHelpOptions = true,
            description = "Move all data shards and leaderships off a node, so that it can be removed, and wait until"
                    + " that is done. Exits with code 1 if the drain makes no progress.")
    int drain(
            @Mixin HomeOption home,
            @Parameters(paramLabel = "ID", description = "ID of the node to drain") String label,
            @Option(names = "--cancel", description = "End the drain, so that the node receives replicas again")
                    boolean isCanceled,
            @Option(names = "--no-wait", description = "Start the drain and exit") boolean isDetached)
            throws InterruptedException {
        var request = Call.of(AdminCommands.DRAIN, new DrainRequest(label, isCanceled));
        if (isCanceled) {
            changePlacement(home, request, "Canceled the drain of " + label);
            return 0;
        }
        try (var session = connector.open(home.home())) {
            session.client().call(request);
            out().println("Draining " + label);
            if (isDetached) {
                return 0;
            }
            var failure = new PlacementWaiter(session.client(), poller, out()).awaitDrained(label);
            if (failure.isPresent()) {
                return fail(failure.get());
            }
            out().println(label + " is drained. To remove it, run 'quorummq cluster remove " + label + "'.");
            return 0;
        }
    }

    @Command(
            name = "maintenance",
            mixinStandardHelpOptions = true,
            description = "Pause replica moves, self-healing, leader balancing and automatic splits for a limited"
                    + " time. Running moves finish.")
    void maintenance(
            @Mixin HomeOption home,
            @Parameters(
                            paramLabel = "DURATION|off",
                            converter = MaintenanceDurationConverter.class,
                            description = "Up to 7 days, such as 30m, 2h or 1d, or off to end the pause")
                    Duration duration) {
        changePlacement(
                home,
                Call.of(AdminCommands.MAINTENANCE, new MaintenanceRequest(duration.toSeconds())),
                duration.isZero() ? "Maintenance is off" : "Maintenance is on and ends " + new TimeLeft(duration));
    }

    @Command(
            name = "auto-split",
            mixinStandardHelpOptions = true,
            description = "Turn the automatic splitting of large and busy shards on or off. A running split finishes.")
    void autoSplit(
            @Mixin HomeOption home,
            @Parameters(paramLabel = "on|off", description = "New clusters begin with on, and upgraded ones with off")
                    String state) {
        if (!state.matches("on|off")) {
            throw new ConfigurationException("cluster auto-split " + state + "; allowed: on or off");
        }
        changePlacement(
                home,
                Call.of(AdminCommands.AUTO_SPLIT, new AutoSplitRequest(state.equals("off"))),
                "Automatic splits are " + state);
    }

    private void changePlacement(HomeOption home, Call<PlacementStatus> request, String confirmation) {
        try (var session = connector.open(home.home())) {
            var placement = session.client().call(request);
            out().println(confirmation);
            if (!placement.isSettled() || !placement.obstacles().isEmpty()) {
                out().println("Run 'quorummq cluster plan' to see the moves and obstacles.");
            }
        }
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description = "Add a node to the cluster and, with --directory, create its instance directory. The node"
                    + " joins when it is started.")
    void add(
            @Mixin HomeOption home,
            @Parameters(paramLabel = "ID=HOST[:PORT]", description = "ID and peer endpoint of the new node")
                    String text,
            @Option(names = "--zone", paramLabel = "ZONE", description = "Zone of the new node (default: its own)")
                    @Nullable
                    String zone,
            @Mixin NewInstanceOptions bundle) {
        var host = NodeOption.of("cluster add", text, PORT_USUAL).address().host();
        try (var session = connector.open(home.home())) {
            var node = NodeOption.of("cluster add", text, defaultPort(session.cluster(), host, bundle));
            if (session.cluster().nodes().containsKey(node.label())) {
                throw new ConfigurationException("node " + node.label() + " already exists at "
                        + session.cluster().address(node.label()) + ": use 'quorummq cluster replace " + node.label()
                        + "' to replace it");
            }
            requireFreeEndpoint(session.cluster(), node);
            var request = Call.of(AdminCommands.ADD, new AddNodeRequest(node.label(), node.address(), zone));
            if (zone != null) {
                // A leader without placement would ignore the zone, but it rejects this request.
                session.client().call(Call.of(AdminCommands.PLAN));
            }
            createInstance(home.home(), node, bundle);
            var admitted = admit(home.home(), session, request, node);
            out().println("Admitted " + admitted.node() + " as member " + admitted.member());
            printStartInstructions(admitted.node(), bundle);
        }
    }

    /** On a machine that already has a node, the offset also applies to the peer port, which is not in broker.xml. */
    private static int defaultPort(ClusterConfiguration cluster, String host, NewInstanceOptions bundle) {
        var isLoopback = new HostName(host).isLoopback();
        var isShared = cluster.nodes().values().stream()
                .map(NodeAddress::host)
                .anyMatch(other -> other.equals(host) || (isLoopback && new HostName(other).isLoopback()));
        return isShared && bundle.directory != null && bundle.portOffset != 0
                ? cluster.own().port() + bundle.portOffset
                : PORT_USUAL;
    }

    private static void requireFreeEndpoint(ClusterConfiguration cluster, NodeOption node) {
        cluster.nodes().forEach((label, address) -> {
            if (address.equals(node.address()) && !label.equals(node.label())) {
                throw new IllegalStateException("node " + label + " already uses " + address + "; give " + node.label()
                        + " another host or port, as HOST:PORT");
            }
        });
    }

    @Command(
            name = "replace",
            mixinStandardHelpOptions = true,
            description = "Replace a failed or wiped node with an empty node under a new UUID, and wait until it has"
                    + " caught up.")
    int replace(
            @Mixin HomeOption home,
            @Parameters(paramLabel = "ID", description = "ID of the node to replace") String label,
            @Option(
                            names = "--node",
                            paramLabel = "HOST[:PORT]",
                            description = "Peer endpoint of the new node, if it differs from the old one")
                    @Nullable
                    String address,
            @Mixin NewInstanceOptions bundle,
            @Option(
                            names = "--timeout",
                            paramLabel = "SECONDS",
                            defaultValue = "600",
                            description = "Seconds to wait for the node to catch up (default: 600)")
                    long seconds)
            throws InterruptedException {
        try (var session = connector.open(home.home())) {
            var node = new NodeOption(
                    label,
                    address == null
                            ? configuredEndpoint(session.cluster(), label)
                            : NodeOption.address(
                                    "--node",
                                    address,
                                    configuredEndpoint(session.cluster(), label).port()));
            requireFreeEndpoint(session.cluster(), node);
            createInstance(home.home(), node, bundle);
            var request = Call.of(AdminCommands.REPLACE, new ReplaceNodeRequest(label, node.address()));
            var admitted = admit(home.home(), session, request, node);
            out().println("Admitted " + label + " as member " + admitted.member());
            printStartInstructions(label, bundle);
            var wait = new CatchUpWaiter(session.client(), poller, out());
            if (wait.await(admitted, Duration.ofSeconds(seconds))) {
                return 0;
            }
            return fail(label + " has not caught up within " + seconds
                    + " s; the replacement continues in the background: see 'quorummq cluster status'");
        }
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description =
                    "Remove a node from the cluster. Drain a running node first if it has data shards. Its data can"
                            + " be deleted afterwards.")
    void remove(
            @Mixin HomeOption home,
            @Parameters(paramLabel = "ID", description = "ID of the node to remove") String label) {
        try (var session = connector.open(home.home())) {
            warnIfNeededForMajority(session, label);
            session.client().call(Call.of(AdminCommands.REMOVE, new NodeRequest(label)));
            var cluster = session.cluster();
            if (!label.equals(cluster.self()) && cluster.nodes().containsKey(label)) {
                cluster.without(label).write(home.home().cluster());
            }
            out().println("Removed " + label);
            err().println("A removed node does not exit by itself: stop " + label + " if it is still running.");
        }
    }

    private void warnIfNeededForMajority(ClusterConnector.Session session, String label) {
        ClusterStatus status;
        try {
            status = session.client().call(AdminCommands.status(false));
        } catch (ClusterException unavailable) {
            return; // The removal itself reports a cluster that does not respond.
        }
        for (var shard : status.shards()) {
            if (!shard.shard().equals("0")
                    && shard.leader() == null
                    && shard.replica(label).isPresent()) {
                spec.commandLine()
                        .getErr()
                        .println("warning: shard " + shard.shard() + " has no leader, and may need the replica on "
                                + label
                                + " to regain its majority. Keep that node's data. If it is lost for good, run 'quorummq shard recover "
                                + shard.shard() + "' next");
            }
        }
    }

    @Command(
            name = "resume",
            mixinStandardHelpOptions = true,
            description =
                    "Resume deliveries, pushes, bridges, expiry and retention after a restore. Clients reconnect once.")
    int resume(@Mixin HomeOption home) throws InterruptedException {
        try (var session = connector.open(home.home())) {
            if (!session.client().call(Call.of(AdminCommands.RESUME))) {
                out().println("The cluster is not paused");
                return 0;
            }
            out().println("Resumed the cluster");
            return poller.until(
                            RESUME_MAX,
                            Duration.ofMillis(200),
                            () -> isServing(session.client().call(AdminCommands.status(false))))
                    ? 0
                    : fail("a shard does not serve clients yet; see 'quorummq cluster status'");
        }
    }

    private static boolean isServing(ClusterStatus status) {
        return status.shards().stream().allMatch(ClusterStatus.ShardStatus::serves);
    }

    @Command(
            name = "transfer",
            mixinStandardHelpOptions = true,
            description = "Transfer leadership to a node. Clients reconnect to the new leader.")
    int transfer(
            @Mixin HomeOption home,
            @Parameters(paramLabel = "ID", description = "ID of the new leader, which must have a replica of the shard")
                    String label,
            @Option(
                            names = "--shard",
                            paramLabel = "N",
                            description = "Shard whose leadership is transferred (default: 0)")
                    int shard) {
        try (var session = connector.open(home.home())) {
            var trouble =
                    session.client().call(AdminCommands.transfer(shard, label)).trouble();
            if (!trouble.isEmpty()) {
                return fail(trouble);
            }
            out().println(label + " leads");
            return 0;
        }
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = "Compare all replicas at the same log index and check their files for corruption. Exits"
                    + " with code 0 only if all replicas agree.")
    int verify(
            @Mixin HomeOption home,
            @Option(names = "--json", description = "Print JSON") boolean isJson,
            @Option(
                            names = "--timeout",
                            paramLabel = "SECONDS",
                            defaultValue = "600",
                            description = "Timeout in seconds (default: 600)")
                    long seconds) {
        try (var session = connector.open(home.home())) {
            var report = session.client().call(Call.of(AdminCommands.VERIFY).withTimeout(Duration.ofSeconds(seconds)));
            if (isJson) {
                print(JsonCodec.bytes(report));
            } else {
                ClusterReportPrinter.print(report, out());
            }
            return report.isAgreed() ? 0 : CliErrorHandler.FAILED;
        }
    }

    @Command(
            name = "renew-certificates",
            mixinStandardHelpOptions = true,
            description = "Issue every node a new certificate, valid for two years, without a restart. Run this on"
                    + " the instance that has etc/tls/ca.key.")
    int renewCertificates(
            @Mixin HomeOption home,
            @Option(
                            names = "--directory",
                            paramLabel = "DIR",
                            description = "Write the certificates to this directory instead, for copying to nodes"
                                    + " that are no longer reachable")
                    @Nullable
                    Path directory) {
        var authority = CertificateAuthority.read(home.home().tls(), clock, random);
        try (var session = connector.open(home.home())) {
            var renewal = new CertificateRenewal(authority, session.cluster());
            if (directory != null) {
                renewal.writeTo(directory, out());
                return 0;
            }
            return renewal.renewOnline(session.client(), out(), err()) ? 0 : CliErrorHandler.FAILED;
        }
    }

    /** The options for creating the instance directory of a joining node. */
    static final class NewInstanceOptions {
        @Option(
                names = "--directory",
                paramLabel = "DIR",
                description = "Create the node's instance directory here, for copying to its machine; must be empty"
                        + " or not exist yet")
        private @Nullable Path directory;

        @Option(
                names = "--port-offset",
                paramLabel = "N",
                description = "With --directory: offset added to every port in this instance's broker.xml. 'cluster"
                        + " add' also adds it to the Raft port, if HOST has no PORT and already has a node")
        private int portOffset;
    }

    private void createInstance(InstanceDirectory home, NodeOption node, NewInstanceOptions bundle) {
        if (bundle.directory != null) {
            new ClusterInitializer(
                            InstallationDirectory.ofThisProcess(),
                            new InitialCredentialProvider(Map.of(), random),
                            clock)
                    .createJoining(home, node, bundle.directory.toAbsolutePath().normalize(), bundle.portOffset);
        }
    }

    /**
     * Admits the node and records its endpoint in the instance's cluster configuration, so that later commands can
     * reach it.
     */
    private static AdmissionResponse admit(
            InstanceDirectory home, Session session, Call<AdmissionResponse> request, NodeOption node) {
        var admitted = session.client().call(request);
        var cluster = session.cluster();
        if (!node.address().equals(cluster.nodes().get(node.label()))) {
            cluster.with(node.label(), node.address()).write(home.cluster());
        }
        return admitted;
    }

    private void printStartInstructions(String label, NewInstanceOptions bundle) {
        if (bundle.directory != null) {
            out().println("Start the node on its machine with");
            var home = InstanceDirectory.at(bundle.directory);
            out().println("  " + ShellQuoter.of(home.launcher()) + " run"
                    + PortSettings.withOffset(bundle.portOffset).optionsFor(home));
        } else {
            out().println("Node " + label + " joins the cluster when it is started without data.");
        }
        out().flush();
    }

    private static NodeAddress configuredEndpoint(ClusterConfiguration cluster, String label) {
        try {
            return cluster.address(label);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(String.valueOf(e.getMessage()), e);
        }
    }

    private void print(byte[] json) {
        out().println(new String(json, StandardCharsets.UTF_8));
    }

    private int fail(String message) {
        err().println("quorummq: " + message);
        return CliErrorHandler.FAILED;
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
