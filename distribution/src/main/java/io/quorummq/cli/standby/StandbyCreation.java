/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.standby;

import io.quorummq.cli.option.PortOptions;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.config.ShellQuoter;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.site.Site;
import io.quorummq.control.site.SiteRole;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.thread.Poller;
import io.quorummq.node.standby.PrimarySite;
import io.quorummq.node.standby.SiteFiles;
import io.quorummq.node.standby.SitePairing;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The arguments of {@code standby create}, and the steps of that command. */
final class StandbyCreation {
    private static final Duration PAIRING_MAX = Duration.ofSeconds(10);

    @Parameters(paramLabel = "DIR", description = "Directory to create; must be empty or not exist yet")
    private Path directory = Path.of("");

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Create N nodes on this machine in DIR/n1 and so on, for a trial")
    private @Nullable Integer nodes;

    @Option(
            names = "--node",
            paramLabel = "ID=HOST[:PORT]",
            description = "ID and peer endpoint of a standby node; repeat for each, then copy DIR/ID to that machine")
    private List<String> machines = new ArrayList<>();

    @Mixin
    private PortOptions portOptions = new PortOptions();

    void run(
            InstanceDirectory primary,
            ClusterConnector.Session session,
            CommandLine command,
            InstantSource clock,
            SecureRandom random)
            throws IOException, InterruptedException {
        if (nodes != null && !machines.isEmpty()) {
            throw new ParameterException(
                    command, "--nodes (one machine) and --node (separate machines) are mutually exclusive");
        }
        var plan = plan(session.cluster(), Files.isDirectory(primary.tls()));
        session.client().call(Call.of(PrimarySite.PAIR, new PrimarySite.PairRequest(null, true)));
        var place = directory.toAbsolutePath().normalize();
        var homes = new ClusterInitializer(
                        InstallationDirectory.ofThisProcess(), new InitialCredentialProvider(Map.of(), random), clock)
                .createStandby(primary, place, plan, nodes != null || !machines.isEmpty());
        var standby = Site.of(ClusterConfiguration.read(homes.get(0).cluster()));
        var running = new DurableFile(primary.peerEndpoint()).read().map(NodeAddress::of);
        var own = Site.of(session.cluster(), running.orElse(session.cluster().own()));
        var pairing = SitePairing.of(own, standby, clock, random);
        for (var home : homes) {
            new SiteFiles(home).join(pairing, SiteRole.STANDBY, 0);
        }
        try {
            session.client()
                    .call(Call.of(PrimarySite.PAIR, new PrimarySite.PairRequest(JsonCodec.text(pairing), false)));
        } catch (ClusterException e) {
            throw new IllegalStateException(
                    e.getMessage() + ". Delete " + place + " and run 'quorummq standby remove' before you try again",
                    e);
        }
        // The other standby commands read this node's copy of the pairing.
        Poller.SYSTEM.until(
                PAIRING_MAX,
                Duration.ofMillis(100),
                () -> new SiteFiles(primary).role().isPresent());

        var out = command.getOut();
        homes.forEach(home -> out.println("Created " + home.directory()));
        out.println("Each site must reach the other's standby ports: " + ports(own.nodes()) + " on the primary, "
                + ports(standby.nodes()) + " on the standby");
        out.println(
                machines.isEmpty()
                        ? "Start the standby with"
                        : "Copy each directory to its machine, then start the standby with");
        homes.forEach(home -> out.println("  " + ShellQuoter.of(home.launcher()) + " run"));
    }

    private ClusterPlan plan(ClusterConfiguration primary, boolean isTls) {
        var given = portOptions.ports();
        var named = new HashMap<>(given.named());
        named.putIfAbsent(Port.RAFT, primary.own().port() + given.offset());
        var ports = new PortSettings(given.offset(), named);
        return machines.isEmpty()
                ? ClusterPlan.onThisMachine(Objects.requireNonNullElse(nodes, 1), ports, isTls)
                : ClusterPlan.onMachines(machines, ports, isTls);
    }

    private static String ports(Map<String, NodeAddress> nodes) {
        return nodes.values().stream()
                .map(peer -> Integer.toString(ReplicationSettings.standbyPort(peer.port())))
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
