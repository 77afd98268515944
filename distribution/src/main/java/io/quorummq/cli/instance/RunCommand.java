/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.logging.JsonLineWriter;
import io.quorummq.cli.logging.LogFormat;
import io.quorummq.cli.logging.LoggingSetup;
import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.PortOptions;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.Terminal;
import io.quorummq.config.ConfigOverrides;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryInitializer;
import io.quorummq.core.credential.Credential;
import io.quorummq.node.Node;
import io.quorummq.node.NodeSupervisor;
import io.quorummq.process.ProgressReporter;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code run} command, which runs a node in the foreground until it receives a stop signal. */
@Command(
        name = "run",
        description = "Run one node in the foreground; SIGTERM or Ctrl-C stops it cleanly.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        footerHeading = "%n",
        footer = {
            "Missing files are created: the configuration in etc/, a credential (from" + " QUORUMMQ_SECRET_ID and",
            "QUORUMMQ_SECRET_KEY if set, otherwise generated), data/ and log/."
        })
public final class RunCommand extends CliCommand implements Runnable {
    private static final int LOOK_MILLIS = 20;
    private static final int ROLE_LOOK_MILLIS = 250;

    private final InstantSource clock;
    private final SecureRandom random;

    @Mixin
    private HomeOption home = new HomeOption();

    @Mixin
    private PortOptions portOptions = new PortOptions();

    @Option(
            names = "-D",
            paramLabel = "KEY=VALUE",
            mapFallbackValue = "true",
            description = "Set a property of broker.xml, for example -Dquorummq.host=0.0.0.0")
    private Map<String, String> properties = new LinkedHashMap<>();

    private volatile @Nullable Node node;
    /** The credential that this start created for a new instance, if any. */
    private @Nullable Credential firstCredential;

    /** Creates the command with the node's clock and the random source for its secrets. */
    public RunCommand(InstantSource clock, SecureRandom random) {
        this.clock = clock;
        this.random = random;
    }

    @Override
    public void run() {
        var begun = System.nanoTime();
        var directory = home.home();
        var format = LogFormat.of(System.getenv());
        var command = spec.commandLine();
        if (format == LogFormat.JSON) {
            command.setOut(JsonLineWriter.around(command.getOut(), "INFO", clock));
            command.setErr(JsonLineWriter.around(command.getErr(), "ERROR", clock));
        }
        var out = command.getOut();
        printLine(out, "starting in " + directory.directory());
        var stop = new GracefulShutdown(out);
        stop.install();
        try {
            prepare(directory, format);
            for (var role = start(directory, stop, begun);
                    awaitEnd(role, stop);
                    role = start(directory, stop, System.nanoTime())) {
                printLine(out, role.node().isPresent() ? "the standby site has taken over" : "promoted to a primary");
                role.close();
            }
        } catch (RuntimeException | Error e) {
            stop.uninstall();
            throw e;
        }
    }

    private void prepare(InstanceDirectory directory, LogFormat format) {
        var maker = new InstanceDirectoryInitializer(
                InstallationDirectory.ofThisProcess(), new InitialCredentialProvider(System.getenv(), random));
        maker.createMissingFiles(directory);
        new ConfigOverrides(portOptions.ports(), System.getenv(), properties)
                .systemProperties(directory)
                .forEach(System::setProperty);
        LoggingSetup.configure(directory, format);
        firstCredential = maker.addFirstCredential(directory).orElse(null);
    }

    /** Starts the instance in its current role, and returns when it is ready, its role is over or it has been stopped. */
    private NodeSupervisor start(InstanceDirectory directory, GracefulShutdown stop, long begun) {
        var out = spec.commandLine().getOut();
        node = null;
        var progress =
                ProgressReporter.every(ProgressReporter.PERIOD, () -> state(begun), line -> printLine(out, line));
        NodeSupervisor role;
        String addresses;
        try (progress) {
            role = new NodeSupervisor(directory, clock, random, () -> Node.standalone(directory, clock, random));
            var made = role.node().orElse(null);
            if (made == null) {
                stop.started(role);
                printLine(
                        out,
                        "running as a standby, listening at "
                                + role.standby().orElseThrow().endpoint() + " (process "
                                + ProcessHandle.current().pid() + ")");
                return role;
            }
            node = made;
            made.start();
            stop.started(role);
            if (role.isRoleOver()) {
                return role;
            }
            var banner = new StartupBanner(made, directory, Terminal.ofThisProcess());
            banner.print(out, firstCredential);
            firstCredential = null;
            out.flush();
            if (!made.isReady()) {
                printLine(out, "waiting for other nodes to elect a leader");
            }
            while (!made.isReady()) {
                if (stop.await(LOOK_MILLIS) || role.isRoleOver()) {
                    return role;
                }
            }
            addresses = banner.addresses();
        }
        printLine(out, "listening at " + addresses);
        printLine(
                out,
                "ready in " + millisSince(begun) + " ms (process "
                        + ProcessHandle.current().pid() + ")");
        return role;
    }

    /** Returns true when the role is over, or false when the process has been stopped. */
    private static boolean awaitEnd(NodeSupervisor role, GracefulShutdown stop) {
        while (!stop.await(ROLE_LOOK_MILLIS)) {
            if (role.isRoleOver() && stop.changeRole()) {
                return true;
            }
        }
        return false;
    }

    private String state(long begun) {
        var made = node;
        return "starting for " + millisSince(begun) / 1000 + " s: "
                + (made == null ? "reading the configuration" : made.startState());
    }

    private static long millisSince(long begun) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    }

    private static void printLine(PrintWriter out, String line) {
        out.println(line);
        out.flush();
    }
}
