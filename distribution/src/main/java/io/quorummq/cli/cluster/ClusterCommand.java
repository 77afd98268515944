/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cluster.AdmissionResponse;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.cluster.ClusterConnector.Session;
import io.quorummq.cluster.ClusterRequest;
import io.quorummq.cluster.ClusterStatus;
import io.quorummq.cluster.LeadershipTransferResponse;
import io.quorummq.cluster.VerifyReport;
import io.quorummq.config.CertificateAuthority;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.NodeOption;
import io.quorummq.config.PortSettings;
import io.quorummq.config.ShellQuoter;
import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.RetrySleeper;
import io.quorummq.replication.peer.NodeAddress;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code cluster status|add|remove|replace|transfer|verify|renew-certificates} commands, which manage the nodes of
 * a running cluster from any of its instances.
 */
@Command(
        name = "cluster",
        addMethodSubcommands = false,
        description = "Inspect, verify and change the nodes of a running cluster from any of its instances.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
public final class ClusterCommand implements Runnable {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(15);
    /**
     * A membership change waits for the new member, and a leadership transfer waits until the new leader is serving.
     */
    private static final Duration CHANGE_MAX = Duration.ofSeconds(90);

    private static final int PORT_USUAL = NodeAddress.USUAL_PORT;

    private final ClusterConnector connector;
    private final InstantSource clock;
    private final SecureRandom random;
    private final RetrySleeper pause;
    private final LongSupplier nanoTime;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /**
     * Creates the command, which reaches the cluster through the given connector.
     *
     * @param random generates the keys for certificates, which are valid from the clock's current time
     * @param nanoTime a monotonic clock in nanoseconds
     */
    public ClusterCommand(
            ClusterConnector connector,
            InstantSource clock,
            SecureRandom random,
            RetrySleeper pause,
            LongSupplier nanoTime) {
        this.connector = connector;
        this.clock = clock;
        this.random = random;
        this.pause = pause;
        this.nanoTime = nanoTime;
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "missing subcommand: status, add, remove, replace, transfer, verify or" + " renew-certificates");
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Show the leader and the replication progress and state of every replica. Exits"
                    + " with code 1 if there is no leader.")
    int status(@Mixin HomeOption home, @Option(names = "--json", description = "Print JSON") boolean isJson) {
        try (var session = connector.open(home.home())) {
            var status = send(session, ClusterRequest.of(ClusterRequest.STATUS), ANSWER_MAX, ClusterStatus::parse);
            if (isJson) {
                print(status.bytes());
            } else {
                ClusterReportPrinter.print(status, out());
            }
            return status.hasLeader() ? 0 : CliErrorHandler.FAILED;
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
            @Mixin NewInstanceOptions bundle) {
        var node = NodeOption.of("cluster add", text, PORT_USUAL);
        try (var session = connector.open(home.home())) {
            if (session.cluster().nodes().containsKey(node.label())) {
                throw new ConfigurationException("node " + node.label() + " already exists at "
                        + session.cluster().address(node.label()) + ": use 'quorummq cluster replace " + node.label()
                        + "' to replace it");
            }
            createInstance(home.home(), node, bundle);
            var admitted = admit(home.home(), session, ClusterRequest.ADD, node);
            out().println("Admitted " + admitted.node() + " as member " + admitted.member());
            printStartInstructions(admitted.node(), bundle);
        }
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
            createInstance(home.home(), node, bundle);
            var admitted = admit(home.home(), session, ClusterRequest.REPLACE, node);
            out().println("Admitted " + label + " as member " + admitted.member());
            printStartInstructions(label, bundle);
            var wait = new CatchUpWaiter(session.client(), pause, nanoTime, out());
            if (wait.await(admitted, Duration.ofSeconds(seconds))) {
                return 0;
            }
            spec.commandLine()
                    .getErr()
                    .println("quorummq: " + label + " has not caught up within " + seconds
                            + " s; the replacement continues in the background: see 'quorummq cluster status'");
            return CliErrorHandler.FAILED;
        }
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Remove a node from the cluster. Its data can be deleted afterwards.")
    void remove(
            @Mixin HomeOption home,
            @Parameters(paramLabel = "ID", description = "ID of the node to remove") String label) {
        try (var session = connector.open(home.home())) {
            send(
                    session,
                    ClusterRequest.of(ClusterRequest.REMOVE).with(ClusterRequest.NODE, label),
                    CHANGE_MAX,
                    answer -> true);
            var cluster = session.cluster();
            if (!label.equals(cluster.self()) && cluster.nodes().containsKey(label)) {
                cluster.without(label).write(home.home().cluster());
            }
            out().println("Removed " + label);
        }
    }

    @Command(
            name = "transfer",
            mixinStandardHelpOptions = true,
            description = "Transfer leadership to a node. Clients reconnect to the new leader.")
    int transfer(
            @Mixin HomeOption home,
            @Parameters(paramLabel = "ID", description = "ID of the new leader") String label,
            @Option(
                            names = "--shard",
                            paramLabel = "N",
                            description = "Shard whose leadership is transferred (default: 0)")
                    int shard) {
        try (var session = connector.open(home.home())) {
            var request = shard == 0
                    ? ClusterRequest.transfer(label)
                    : ClusterRequest.of(ClusterRequest.SHARD_TRANSFER)
                            .with(ClusterRequest.NODE, label)
                            .with(ClusterRequest.SHARD, Integer.toString(shard));
            var trouble = send(session, request, CHANGE_MAX, LeadershipTransferResponse::parse)
                    .trouble();
            if (!trouble.isEmpty()) {
                spec.commandLine().getErr().println("quorummq: " + trouble);
                return CliErrorHandler.FAILED;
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
            var report = send(
                    session,
                    ClusterRequest.of(ClusterRequest.VERIFY),
                    Duration.ofSeconds(seconds),
                    VerifyReport::parse);
            if (isJson) {
                print(report.bytes());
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
            return renewal.renewOnline(
                            session.client(), out(), spec.commandLine().getErr())
                    ? 0
                    : CliErrorHandler.FAILED;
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
                description = "With --directory: offset added to every port in this instance's broker.xml")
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
    private static AdmissionResponse admit(InstanceDirectory home, Session session, String command, NodeOption node) {
        var request = ClusterRequest.of(command)
                .with(ClusterRequest.NODE, node.label())
                .with(ClusterRequest.ADDRESS, node.address().toString());
        var admitted = send(session, request, CHANGE_MAX, AdmissionResponse::parse);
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

    private static <T> T send(Session session, ClusterRequest request, Duration limit, Function<byte[], T> reader) {
        return session.client().call(request, limit, reader);
    }

    private void print(byte[] json) {
        out().println(new String(json, StandardCharsets.UTF_8));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
