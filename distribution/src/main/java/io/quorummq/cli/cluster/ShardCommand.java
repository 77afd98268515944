/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.TextTable;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.ResolveRequest;
import io.quorummq.control.protocol.AdminRequests.SplitRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.ShardListing;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code shard} commands, which manage the Raft groups among which a cluster divides its tenants. */
@Command(
        name = "shard",
        addMethodSubcommands = false,
        description = "List, add and split the shards among which a running cluster divides its tenants.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
public final class ShardCommand extends CliCommand implements Runnable {

    private static final Duration POLL_PERIOD = Duration.ofMillis(200);
    private static final Duration ELECTION_MAX = Duration.ofMinutes(1);
    private static final int TENANTS_SHOWN_MAX = 8;

    private final ClusterConnector connector;
    private final Poller poller;
    private final ConfirmationPrompt prompt;

    public ShardCommand(ClusterConnector connector, Poller poller) {
        this(connector, poller, ConfirmationPrompt.ofTerminal());
    }

    public ShardCommand(ClusterConnector connector, Poller poller, ConfirmationPrompt prompt) {
        this.prompt = prompt;
        this.connector = connector;
        this.poller = poller;
    }

    @Override
    public void run() {
        throw usageError("missing subcommand: list, add, split, recover, outboxes, outbox, discard or resolve");
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description =
                    "Show the leader, the replicas and the tenants of every shard. Exits with code 1 if a shard has no leader.")
    int list(@Mixin HomeOption home, @Option(names = "--json", description = "Print JSON") boolean isJson) {
        try (var session = connector.open(home.home())) {
            var listing = list(session.client());
            var out = spec.commandLine().getOut();
            if (isJson) {
                out.println(JsonCodec.text(listing));
            } else {
                var rows = new ArrayList<List<String>>();
                rows.add(List.of("SHARD", "LEADER", "UP TO DATE", "TENANTS"));
                listing.shards().forEach(shard -> rows.add(row(shard, listing)));
                new TextTable(rows).lines(column -> false).forEach(out::println);
                var split = listing.split();
                if (split != null && !split.step().hasEnded()) {
                    out.println("Moving tenant " + split.subject() + " from shard " + split.source() + " to shard "
                            + split.target() + ": " + split.step());
                }
            }
            return listing.hasLeaders() ? 0 : CliErrorHandler.FAILED;
        }
    }

    private static ShardListing list(ClusterClient client) {
        return client.call(Call.of(AdminCommands.SHARD_LIST));
    }

    private static List<String> row(ShardListing.Entry shard, ShardListing all) {
        return List.of(
                Integer.toString(shard.shard()),
                Objects.requireNonNullElse(shard.leader(), "none"),
                shard.upToDate() + " of " + shard.replicas(),
                all.describeTenants(shard, TENANTS_SHOWN_MAX));
    }

    @Command(
            name = "outboxes",
            mixinStandardHelpOptions = true,
            description =
                    "Show the messages of spread tenants that wait to be forwarded to another shard. Exits with code 1 if a shard is unavailable.")
    int outboxes(@Mixin HomeOption home, @Option(names = "--json", description = "Print JSON") boolean isJson) {
        try (var session = connector.open(home.home())) {
            var listing = session.client().call(Call.of(AdminCommands.SHARD_OUTBOXES));
            var out = spec.commandLine().getOut();
            if (isJson) {
                out.println(JsonCodec.text(listing));
            } else {
                new OutboxPrinter(out).print(listing);
            }
            return listing.unavailable().isEmpty() ? 0 : CliErrorHandler.FAILED;
        }
    }

    @Command(
            name = "outbox",
            mixinStandardHelpOptions = true,
            description = "Show up to 100 of the first messages in one outbox.")
    void outbox(
            @Mixin HomeOption home,
            @Mixin OutboxOptions outbox,
            @Option(names = "--json", description = "Print JSON") boolean isJson) {
        try (var session = connector.open(home.home())) {
            var contents = session.client().call(outbox.list());
            var out = spec.commandLine().getOut();
            if (isJson) {
                out.println(JsonCodec.text(contents));
            } else {
                new OutboxPrinter(out).print(contents);
            }
        }
    }

    @Command(
            name = "discard",
            mixinStandardHelpOptions = true,
            description =
                    "Delete the first messages of one outbox instead of forwarding them. Exits with code 1 if time runs out first.")
    int discard(
            @Mixin HomeOption home,
            @Mixin OutboxOptions outbox,
            @Option(names = "--count", required = true, paramLabel = "N", description = "The most messages to delete")
                    long count) {
        if (count < 1) {
            throw usageError("invalid --count " + count + "; allowed: 1 or more");
        }

        try (var session = connector.open(home.home())) {
            var result = session.client().call(outbox.discard(count));
            spec.commandLine()
                    .getOut()
                    .println("Discarded " + result.discarded() + (result.discarded() == 1 ? " message" : " messages"));
            if (result.isComplete()) {
                if (result.discarded() == 0) {
                    spec.commandLine()
                            .getErr()
                            .println("quorummq: no messages are waiting for " + outbox.describe()
                                    + ": see 'quorummq shard outboxes' for the addresses and shards");
                }
                return 0;
            }
            spec.commandLine()
                    .getErr()
                    .println("quorummq: time ran out: repeat the command for the remaining messages");
            return CliErrorHandler.FAILED;
        }
    }

    @Command(
            name = "resolve",
            mixinStandardHelpOptions = true,
            description =
                    "End a transaction branch that is in doubt, without knowing the transaction's outcome. This can lose or repeat messages. A branch ends by itself when the shard and the transaction manager that it waits for are back.")
    void resolve(@Mixin HomeOption home, @Mixin BranchOptions branch) {
        var request = branch.confirmedRequest(spec.commandLine(), prompt);
        try (var session = connector.open(home.home())) {
            session.client().call(Call.of(AdminCommands.SHARD_RESOLVE, request));
        }
        var done = request.outcome() == ResolveRequest.Outcome.COMMIT ? "Committed" : "Rolled back";
        spec.commandLine().getOut().println(done + " branch " + request.branch() + " on shard " + request.shard());
    }

    @Command(
            name = "recover",
            mixinStandardHelpOptions = true,
            description =
                    "Continue a data shard that has lost most of its replicas for good, while the other shards keep serving. This can lose or repeat messages.")
    int recover(@Mixin HomeOption home, @Mixin RecoverOptions recovery) throws InterruptedException {
        try (var session = connector.open(home.home())) {
            return recovery.run(session, spec.commandLine(), prompt, poller);
        }
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description = "Add an empty shard for new tenants. All nodes must be running. A shard cannot be removed.")
    int add(@Mixin HomeOption home) throws InterruptedException {
        try (var session = connector.open(home.home())) {
            var added = session.client().call(Call.of(AdminCommands.SHARD_ADD)).shard();
            spec.commandLine().getOut().println("Added shard " + added);
            if (poller.until(
                    ELECTION_MAX,
                    POLL_PERIOD,
                    () -> list(session.client()).shards().stream()
                            .anyMatch(shard -> shard.shard() == added && shard.leader() != null))) {
                return 0;
            }
            spec.commandLine()
                    .getErr()
                    .println("quorummq: shard " + added + " has no leader after " + ELECTION_MAX.toSeconds()
                            + " s: see 'quorummq cluster status'");
            return CliErrorHandler.FAILED;
        }
    }

    @Command(
            name = "split",
            mixinStandardHelpOptions = true,
            description =
                    "Move a tenant, or a range of its names, with all its data to a new shard while it is in use. All nodes must be running. Exits with code 1 if the split is cancelled.")
    int split(
            @Mixin HomeOption home,
            @Option(names = "--tenant", required = true, paramLabel = "NAME", description = "The tenant to move")
                    String tenant,
            @Mixin RangeOptions names,
            @Option(
                            names = "--spread",
                            description =
                                    "Spread the tenant without asking, if a range of its names moves. This cannot be undone")
                    boolean maySpread,
            @Option(
                            names = "--yes",
                            description =
                                    "Split even if that separates MQTT clients from their sessions, or an operator from the queues of another tenant")
                    boolean isConfirmed,
            @Option(names = "--dry-run", description = "Check that the split is possible, and change nothing")
                    boolean isDryRun)
            throws InterruptedException {
        var range = names.range(spec.commandLine()).map(NameRange::text).orElse(null);
        var request = new SplitRequest(tenant, range, isConfirmed, isDryRun);
        try (var session = connector.open(home.home())) {
            return new SplitRunner(session.client(), poller, spec.commandLine(), request).run(maySpread, prompt);
        }
    }
}
