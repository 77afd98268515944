/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.standby;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.site.SiteControl;
import io.quorummq.node.standby.PrimarySite;
import io.quorummq.node.standby.SiteFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code standby} commands, which manage a second site that follows the cluster. */
@Command(
        name = "standby",
        addMethodSubcommands = false,
        description = "Create a standby site that follows the cluster, and make it the primary.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
public final class StandbyCommand extends CliCommand implements Runnable {
    private static final String WITHOUT = "Leave out a standby node that is down or too far behind. Repeatable";

    private final ClusterConnector connector;
    private final InstantSource clock;
    private final SecureRandom random;

    public StandbyCommand(ClusterConnector connector, InstantSource clock, SecureRandom random) {
        this.connector = connector;
        this.clock = clock;
        this.random = random;
    }

    @Override
    public void run() {
        throw usageError("missing subcommand: create, status, switchover, promote or remove");
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description =
                    "Create the instance directories of a standby site for the running cluster of --home, with the configuration of that instance. Its ports are the defaults for the port options.")
    void create(@Mixin HomeOption home, @Mixin StandbyCreation creation) throws IOException, InterruptedException {
        try (var session = connector.open(home.home())) {
            creation.run(home.home(), session, spec.commandLine(), clock, random);
        }
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description =
                    "Show the role of every node of both sites, and the lag of the standby. Exits with code 1 unless all standby nodes could take over now.")
    int status(@Mixin HomeOption home, @Option(names = "--json", description = "Print JSON") boolean isJson) {
        try (var control = control(home)) {
            var report = StandbyStatusReport.of(control.survey(), clock.instant());
            if (isJson) {
                out().println(JsonCodec.text(report));
            } else {
                report.print(out());
            }
            return report.isHealthy() ? 0 : CliErrorHandler.FAILED;
        }
    }

    @Command(
            name = "switchover",
            mixinStandardHelpOptions = true,
            description =
                    "Make the site of --home the primary without losing a message, and the old primary its standby. Clients are disconnected. Repeat the command if it was interrupted.")
    void switchover(
            @Mixin HomeOption home,
            @Option(names = "--without", paramLabel = "ID", description = WITHOUT) @Nullable Set<String> without,
            @Option(
                            names = "--cancel",
                            description =
                                    "End an interrupted switchover, so that the old primary serves again. Works on either site")
                    boolean cancels,
            @Option(
                            names = "--force",
                            description =
                                    "With --cancel, go on although standby nodes do not respond. They must not have been promoted")
                    boolean isForced)
            throws InterruptedException {
        if (cancels ? without != null : isForced) {
            throw usageError(
                    cancels
                            ? "--cancel and --without are mutually exclusive"
                            : "--force needs --cancel; see 'quorummq standby promote'");
        }
        try (var control = control(home)) {
            if (cancels) {
                control.cancel(isForced);
            } else {
                control.switchOver(Objects.requireNonNullElse(without, Set.of()));
            }
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    @Command(
            name = "promote",
            mixinStandardHelpOptions = true,
            description =
                    "Make the site of --home the primary with the data that it has, because the primary is lost or cannot start. Without --force, only say what would be lost, and exit with code 1.")
    void promote(
            @Mixin HomeOption home,
            @Option(names = "--without", paramLabel = "ID", description = WITHOUT) @Nullable Set<String> without,
            @Option(names = "--force", description = "Accept the loss") boolean isForced)
            throws InterruptedException {
        var leftOut = Objects.requireNonNullElse(without, Set.<String>of());
        try (var control = control(home)) {
            if (!isForced) {
                out().println("A promotion would lose the messages " + after(control.previewPromotion(leftOut)));
                var isPrimaryUp = control.survey().remote().stream()
                        .anyMatch(node -> node.status()
                                .filter(status -> status.role().isPromoted())
                                .isPresent());
                throw new IllegalStateException("nothing was changed; add --force to promote"
                        + (isPrimaryUp
                                ? ". The primary responds, so 'quorummq standby switchover' may lose nothing"
                                : ""));
            }
            var isRemoved = control.survey().isRemoved();
            out().println("The promotion has lost the messages " + after(control.promote(leftOut)));
            out().println(
                            isRemoved
                                    ? "Keep clients away from the old primary, and stop it. It has removed this site, and so will not step down."
                                    : "Keep clients away from the old primary. It confirms messages until it reaches this site, and then becomes the standby.");
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    private static String after(Instant time) {
        return "confirmed after " + time + ", at most. Those consumed after that time may be delivered again.";
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description =
                    "Make the primary cluster of --home forget its standby site and close its standby ports. The standby keeps its files.")
    void remove(
            @Mixin HomeOption home,
            @Option(
                            names = "--force",
                            description = "Go on although the primary that this site has replaced may come back")
                    boolean isForced) {
        try (var session = connector.open(home.home());
                var control = control(home)) {
            if (!isForced && !home.home().isStandby() && control.mayHaveRival()) {
                throw new IllegalStateException(
                        "this site was promoted by force, and a node of the old primary has not been seen as a standby. Without the pairing, that site would serve clients again when it is started. Make sure that it stays down, and add --force");
            }
            out().println(
                            session.client().call(Call.of(PrimarySite.UNPAIR))
                                    ? "Removed the standby site; stop its nodes"
                                    : "The cluster has no standby site");
        }
    }

    private SiteControl control(HomeOption home) {
        return new SiteFiles(home.home())
                .control(
                        line -> {
                            out().println(Terminal.printable(line));
                            out().flush();
                        },
                        clock);
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
