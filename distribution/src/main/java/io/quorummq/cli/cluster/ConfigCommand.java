/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.client.ClusterOptions;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cli.output.TextTable;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code config} commands, which change the live settings of all nodes and shards without a restart. */
@Command(
        name = "config",
        addMethodSubcommands = false,
        description = "Change the address settings, permissions, queues, diverts and bridges of a running cluster.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
public final class ConfigCommand extends CliCommand implements Runnable {

    private static final String FILE =
            "A broker.xml (default: the one in the instance directory; required with --endpoint)";
    private static final String YES = "Do not ask before deleting messages or removing all security settings";

    private final ClusterConnector connector;
    private final ConfirmationPrompt consent;

    public ConfigCommand(ClusterConnector connector, ConfirmationPrompt consent) {
        this.connector = connector;
        this.consent = consent;
    }

    @Override
    public void run() {
        throw usageError("missing subcommand: diff, apply, history, show or rollback");
    }

    @Command(
            name = "diff",
            mixinStandardHelpOptions = true,
            description =
                    "Validate a file on all nodes, and show what applying it would change. Exits with code 2 if it is invalid.")
    int diff(
            @Mixin ClusterOptions cluster,
            @Parameters(arity = "0..1", paramLabel = "FILE", description = FILE) @Nullable Path file) {
        var document = read(cluster, file);
        try (var settings = open(cluster)) {
            return new ConfigChange(settings, document, isOutdated(cluster.home(), file), spec.commandLine()).diff();
        }
    }

    @Command(
            name = "apply",
            mixinStandardHelpOptions = true,
            description =
                    "Put the live settings of a file into effect on all shards. Exits with code 1 if a shard has not carried out all of them.")
    int apply(
            @Mixin ClusterOptions cluster,
            @Parameters(arity = "0..1", paramLabel = "FILE", description = FILE) @Nullable Path file,
            @Option(names = "--yes", description = YES) boolean isConfirmed) {
        var document = read(cluster, file);
        try (var settings = open(cluster)) {
            return new ConfigChange(settings, document, isOutdated(cluster.home(), file), spec.commandLine())
                    .apply(prompt(isConfirmed));
        }
    }

    private BrokerDocument read(ClusterOptions cluster, @Nullable Path file) {
        if (file == null && cluster.isRemote()) {
            throw usageError("--endpoint requires a FILE");
        }
        var home = cluster.home();
        return BrokerDocument.read(file == null ? home.brokerXml() : file.toAbsolutePath(), home.directory());
    }

    private static boolean isOutdated(InstanceDirectory home, @Nullable Path file) {
        return file == null && home.configurationFiles().predatesRevision(home.brokerXml());
    }

    private ConfirmationPrompt prompt(boolean isConfirmed) {
        return isConfirmed ? question -> Optional.of(true) : consent;
    }

    @Command(
            name = "history",
            mixinStandardHelpOptions = true,
            description = "List the latest revisions of the live settings, beginning with the one in effect.")
    void history(@Mixin ClusterOptions cluster, @Option(names = "--json", description = "Print JSON") boolean isJson)
            throws IOException {
        try (var settings = open(cluster)) {
            var history = settings.history();
            var out = spec.commandLine().getOut();
            if (isJson) {
                JsonPrinter.print(out, Json.parse(JsonCodec.bytes(history)));
            } else if (history.revisions().isEmpty()) {
                out.println("No configuration has been applied: each node uses its own broker.xml");
            } else {
                var rows = new ArrayList<List<String>>();
                rows.add(List.of("REVISION", "TIME", "BY", "CHANGES"));
                history.revisions().forEach(revision -> rows.add(row(revision)));
                new TextTable(rows).lines(column -> false).forEach(out::println);
            }
        }
    }

    private static List<String> row(ConfigRevision.Header revision) {
        return List.of(
                Long.toString(revision.number()),
                revision.time().truncatedTo(ChronoUnit.SECONDS).toString(),
                Terminal.printable(revision.author()),
                Terminal.printable(revision.summary()));
    }

    @Command(
            name = "show",
            mixinStandardHelpOptions = true,
            description = "Print the live settings as a file that can be edited and applied.")
    void show(
            @Mixin ClusterOptions cluster,
            @Parameters(arity = "0..1", paramLabel = "REVISION", description = "Revision (default: the one in effect)")
                    @Nullable
                    Long number,
            @Option(names = "--with-secrets", description = "Do not hide passwords") boolean hasSecrets) {
        try (var settings = open(cluster)) {
            var document = BrokerDocument.parse(settings.revision(number).xml());
            var out = spec.commandLine().getOut();
            out.print(ascii((hasSecrets ? document : document.masked()).text()));
            out.flush();
        }
    }

    /** Uses character references, so that the file is correct whatever the encoding of standard output is. */
    private static String ascii(String xml) {
        var text = new StringBuilder();
        xml.codePoints().forEach(c -> text.append(c < 0x7f ? Character.toString(c) : "&#" + c + ";"));
        return text.toString();
    }

    private LiveSettings open(ClusterOptions cluster) {
        return cluster.remote()
                .<LiveSettings>map(LiveSettings.Remote::new)
                .orElseGet(() -> new LiveSettings.OfInstance(connector.open(cluster.home())));
    }

    @Command(
            name = "rollback",
            mixinStandardHelpOptions = true,
            description = "Apply the settings of an earlier revision again. Deleted messages are not restored.")
    int rollback(
            @Mixin ClusterOptions cluster,
            @Parameters(arity = "0..1", paramLabel = "REVISION", description = "Revision (default: the previous one)")
                    @Nullable
                    Long number,
            @Option(names = "--yes", description = YES) boolean isConfirmed) {
        try (var settings = open(cluster)) {
            var current = settings.revision(null).number();
            if (current == 0) {
                throw new ConfigurationException("there is nothing to roll back: no configuration has been applied");
            }
            var earlier = settings.revision(number == null ? Long.valueOf(current - 1) : number);
            return new ConfigChange(settings, BrokerDocument.parse(earlier.xml()), false, spec.commandLine())
                    .rollBack(current, earlier.number(), prompt(isConfirmed));
        }
    }
}
