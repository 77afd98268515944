/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.option.PortOptions;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.config.ArtemisInstance;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.ShellQuoter;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code create} command, which creates a self-contained instance directory, or one for each node of a cluster.
 * Each instance is configured, started and backed up separately.
 */
@Command(
        name = "create",
        description = "Create an instance directory (bin/ etc/ data/ log/ lib/) with a configuration and a"
                + " credential. With --nodes or --node, create one below DIR for each node of a cluster.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
public final class CreateCommand extends CliCommand implements Runnable {
    private final InstantSource clock;
    private final SecureRandom random;

    @Parameters(paramLabel = "DIR", description = "Directory to create; must be empty or not exist yet")
    private Path directory = Path.of("");

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Create a cluster of N nodes on this machine in DIR/n1 and so on; the ports increase by"
                    + " one from node to node")
    private @Nullable Integer nodes;

    @Option(
            names = "--node",
            paramLabel = "ID=HOST[:PORT]",
            description = "ID and peer endpoint of a node on a separate machine; repeat for each node of the"
                    + " cluster, then copy DIR/ID to that machine")
    private List<String> machines = new ArrayList<>();

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Number of shards among which the cluster divides its tenants (default: 1)")
    private int shards = 1;

    @Option(
            names = "--from",
            paramLabel = "INSTANCE",
            description =
                    "Migrate the configuration of this Apache Artemis instance directory, which is not" + " modified")
    private @Nullable Path from;

    @Mixin
    private PortOptions portOptions = new PortOptions();

    @Option(
            names = "--tls",
            description = "Use TLS certificates between the nodes; always enabled if a node is not on loopback")
    private boolean isTls;

    /**
     * Creates the command. Certificates are valid from the clock's current time, and IDs and secrets are generated from
     * the random source.
     */
    public CreateCommand(InstantSource clock, SecureRandom random) {
        this.clock = clock;
        this.random = random;
    }

    @Override
    public void run() {
        if (nodes != null && !machines.isEmpty()) {
            throw usageError("--nodes (one machine) and --node (separate machines) are mutually exclusive");
        }
        if (from != null && shards != 1) {
            throw usageError(
                    "--from and --shards are mutually exclusive: add shards with 'quorummq shard add' after the migration");
        }
        var instance = Optional.ofNullable(from).map(ArtemisInstance::new);
        var maker = new ClusterInitializer(
                InstallationDirectory.ofThisProcess(), new InitialCredentialProvider(System.getenv(), random), clock);
        var place = directory.toAbsolutePath().normalize();
        var out = spec.commandLine().getOut();
        var plan = plan().withShards(shards);
        var isOne = nodes == null && machines.isEmpty();
        var homes = isOne ? List.of(maker.createSingleNode(place, plan)) : maker.create(place, plan);
        instance.ifPresent(old -> homes.forEach(old::copyTo));
        var planned = List.copyOf(plan.nodes().values());
        var options = IntStream.range(0, homes.size())
                .mapToObj(i -> planned.get(i).ports().optionsFor(homes.get(i)))
                .toList();
        if (isOne) {
            printSummary(out, homes.get(0), options.get(0));
        } else {
            printSummary(out, homes, options);
        }
        instance.ifPresent(old -> new MigrationReport(InstanceDirectory.at(old.directory()), homes.get(0))
                .print(spec.commandLine().getErr()));
        if (homes.size() % 2 == 0) {
            warnAboutEvenNodeCount(homes.size());
        }
    }

    private void warnAboutEvenNodeCount(int count) {
        spec.commandLine()
                .getErr()
                .println("warning: a cluster of " + count + " nodes needs " + (count / 2 + 1)
                        + " nodes to be available, so it tolerates "
                        + (count == 2 ? "no node failure" : "no more failures than a cluster of " + (count - 1))
                        + "; use " + (count + 1) + " nodes instead");
    }

    private ClusterPlan plan() {
        var ports = portOptions.ports();
        if (nodes == null && machines.isEmpty()) {
            return ClusterPlan.singleNode(ports, isTls);
        }
        return nodes == null
                ? ClusterPlan.onMachines(machines, ports, isTls)
                : ClusterPlan.onThisMachine(nodes, ports, isTls);
    }

    private static void printSummary(PrintWriter out, InstanceDirectory home, String options) {
        out.println("Created " + home.directory());
        out.println("  configuration  " + home.brokerXml());
        out.println("  credential     " + home.credentials());
        printCaKeyLocation(out, home);
        out.println("Start it with");
        out.println("  " + ShellQuoter.of(home.launcher()) + " run" + options);
    }

    private void printSummary(PrintWriter out, List<InstanceDirectory> homes, List<String> options) {
        for (var home : homes) {
            out.println("Created " + home.directory());
        }
        out.println("  credential     " + homes.get(0).credentials() + ", identical on all nodes");
        printCaKeyLocation(out, homes.get(0));
        out.println(
                machines.isEmpty()
                        ? "Start all nodes with"
                        : "Copy each directory to its machine, then start all nodes with");
        for (var i = 0; i < homes.size(); i++) {
            out.println("  " + ShellQuoter.of(homes.get(i).launcher()) + " run" + options.get(i));
        }
    }

    private static void printCaKeyLocation(PrintWriter out, InstanceDirectory home) {
        var key = home.tls().resolve("ca.key");
        if (Files.exists(key)) {
            out.println("  authority      " + key + ", needed to add nodes: keep it safe");
        }
    }
}
