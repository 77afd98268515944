/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.option.StdinBodyReader;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.RiskConfirmation;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.definitions.DefinitionsExporter;
import io.quorummq.definitions.DefinitionsFile;
import io.quorummq.definitions.DefinitionsImport;
import io.quorummq.definitions.KeyImportOptions;
import io.quorummq.definitions.PlannedChange;
import io.quorummq.definitions.User;
import io.quorummq.definitions.UserRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code definitions export|import} commands, which save the definitions of a running cluster to a file and load
 * them from one.
 */
@Command(
        name = "definitions",
        addMethodSubcommands = false,
        mixinStandardHelpOptions = true,
        description = "Export and import tenants, queues, topics, subscriptions and users, without messages.")
public final class DefinitionsCommand extends CmqCommand implements Runnable {
    private static final int FILE_BYTES_MAX = 64 << 20;

    private final ClusterConnector connector;
    private final InputStream input;
    private final SecureRandom random;
    private final ConfirmationPrompt consent;

    /**
     * Creates the command. It manages users through the connector and generates the keys of new users from the random
     * source.
     */
    public DefinitionsCommand(
            CmqCommandSupport commands,
            ClusterConnector connector,
            InputStream input,
            SecureRandom random,
            ConfirmationPrompt consent) {
        super(commands);
        this.consent = consent;
        this.connector = connector;
        this.input = input;
        this.random = random;
    }

    @Override
    public void run() {
        throw usageError("missing subcommand for definitions: export or import");
    }

    @Command(name = "export", mixinStandardHelpOptions = true, description = "Write the definitions as JSON.")
    int export(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "FILE",
                            defaultValue = StdinBodyReader.NAME,
                            description = "File to create or replace, readable only by its owner; - or omitted:"
                                    + " standard output")
                    Path file,
            @Option(
                            names = "--secrets",
                            description =
                                    "Include the users' keys and the paths and queries of webhook URLs; requires FILE")
                    boolean hasSecrets,
            @Option(names = "--no-users", description = "Do not export users") boolean isWithoutUsers,
            @Option(names = "--all-tenants", description = "Export every tenant with its limits; for operators only")
                    boolean isOfAll) {
        var isPiped = file.toString().equals(StdinBodyReader.NAME);
        if (isPiped && hasSecrets) {
            throw usageError("--secrets requires a FILE, which only its owner will be able to read");
        }
        if (!isPiped) {
            requireReplaceable(file);
        }
        if (isOfAll) {
            requireNoTenant("--all-tenants");
        }
        var users = isWithoutUsers ? null : users();
        if (users != null && hasSecrets) {
            RemoteUsers.requireKeys(users, "--secrets");
        }
        return commands.run(spec, (client, out) -> {
            var definitions = isOfAll
                    ? DefinitionsExporter.ofAllTenants(client, users == null ? null : users.list(), hasSecrets)
                    : DefinitionsExporter.of(
                            client, users == null ? List.of() : ofActingTenant(users.list()), hasSecrets);
            var text = DefinitionsFile.text(definitions);
            if (isPiped) {
                out.print(text);
            } else {
                SyncedFiles.replace(file, text.getBytes(UTF_8));
            }
            if (out.checkError()) {
                throw new IllegalStateException("failed to write the definitions to standard output");
            }
            for (var name : definitions.signedSubscriptions()) {
                spec.commandLine()
                        .getErr()
                        .println("the signatureKey of subscription " + name
                                + " is not exported: add it before importing into another cluster");
            }
        });
    }

    @Command(
            name = "import",
            mixinStandardHelpOptions = true,
            description = "Validate a definitions file, then create or update the objects that it defines. Nothing"
                    + " is deleted without --delete.")
    int importFrom(
            @Parameters(paramLabel = "FILE", description = "File in the format written by export; -: standard input")
                    Path file,
            @Option(names = "--dry-run", description = "Show the changes without applying them") boolean isDry,
            @Option(names = "--no-users", description = "Ignore the users in the file") boolean isWithoutUsers,
            @Option(
                            names = "--delete",
                            description = "Also delete what the lists of the file lack, after showing it and asking")
                    boolean deletes,
            @Option(
                            names = "--grant-admin",
                            description = "Grant the role quorummq-admin to all users that have it in the file")
                    boolean grantsAdmin,
            @Option(
                            names = "--default-role",
                            paramLabel = "ROLE",
                            description = "Role of the new users for which the file names no roles")
                    @Nullable
                    String defaultRole,
            @Mixin KeyImportOptions keys,
            @Option(
                            names = "--yes",
                            description =
                                    "Also apply attributes that would expire existing messages, and delete without asking")
                    boolean yes)
            throws IOException {
        var wanted = DefinitionsFile.parse(read(file));
        if (wanted.isOfTenants()) {
            requireNoTenant("a file with tenants");
        }
        return commands.run(spec, (client, out) -> {
            var options = new DefinitionsImport.Options(
                    commands.tenant().orElse(null),
                    commands.caller(),
                    yes,
                    deletes,
                    grantsAdmin,
                    defaultRole == null ? List.of() : List.of(defaultRole),
                    keys,
                    warning -> spec.commandLine().getErr().println(Terminal.printable(warning)));
            var changes = DefinitionsImport.plan(client, wanted, options, isWithoutUsers ? null : users(), random);
            if (!isDry) {
                confirmDeletions(changes, yes);
            }
            for (var change : changes) {
                if (!isDry) {
                    applyChange(change);
                }
                out.println(Terminal.printable(change.text()));
            }
            out.println(
                    changes.isEmpty()
                            ? "nothing to change"
                            : (isDry ? "changes that would be made: " : "changes made: ") + changes.size());
        });
    }

    private static void applyChange(PlannedChange change) {
        try {
            change.make().run();
        } catch (CompletionException | CredentialException | ClusterException | IllegalStateException e) {
            throw new IllegalStateException(
                    "import stopped at '" + change.text() + "': "
                            + FutureFailure.cause(e).getMessage()
                            + "; the changes printed so far were applied, and running the same import again"
                            + " resumes from here",
                    e);
        }
    }

    /** Verifies that the export can replace the file. A device or a symbolic link must not be replaced. */
    private void requireReplaceable(Path file) {
        var isOther =
                Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
        if (isOther || !Files.isDirectory(file.toAbsolutePath().resolveSibling("."))) {
            throw usageError("FILE=" + file + ", allowed: a regular file in an existing directory, or -");
        }
    }

    private byte[] read(Path file) {
        try (var in = file.toString().equals(StdinBodyReader.NAME) ? input : Files.newInputStream(file)) {
            var bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new ConfigurationException(file + " is too large; maximum: " + FILE_BYTES_MAX + " bytes");
            }
            return bytes;
        } catch (IOException e) {
            throw new ConfigurationException("nothing was imported: " + FileFailure.text(e), e);
        }
    }

    private void confirmDeletions(List<PlannedChange> changes, boolean isConfirmed) {
        var deletions = changes.stream().filter(PlannedChange::isDeletion).toList();
        if (!deletions.isEmpty() && !isConfirmed) {
            deletions.forEach(deletion ->
                    spec.commandLine().getOut().println("destructive: " + Terminal.printable(deletion.text())));
            RiskConfirmation.ask(spec.commandLine(), consent);
        }
    }

    private void requireNoTenant(String other) {
        if (commands.tenant().isPresent()) {
            throw usageError("--tenant cannot be combined with " + other);
        }
    }

    private UserRegistry users() {
        return commands.rest()
                .<UserRegistry>map(RemoteUsers::new)
                .orElseGet(() -> new LocalUsers.InCluster(commands.home(), connector));
    }

    private List<User> ofActingTenant(List<User> all) {
        var tenant = commands.tenant().orElseGet(() -> User.tenantOf(commands.caller(), all));
        return all.stream().filter(user -> user.tenant().equals(tenant)).toList();
    }
}
