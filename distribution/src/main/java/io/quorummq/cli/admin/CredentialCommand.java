/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.admin;

import io.quorummq.cli.client.ClusterOptions;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.NewKeys;
import io.quorummq.definitions.User;
import io.quorummq.definitions.UserRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code credential} commands, which manage the credentials of a cluster. Changes take effect on all nodes
 * immediately.
 */
@Command(
        name = "credential",
        addMethodSubcommands = false,
        description = "Add, list, change or remove the cluster's credentials. Changes take effect on all nodes"
                + " immediately.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
public final class CredentialCommand extends CliCommand implements Runnable {
    private static final String NEAR = "Queue or topic whose shard serves the credential's JMS, AMQP, STOMP and MQTT"
            + " connections; an operator can name TENANT.QUEUE";

    private final ClusterConnector connector;
    private final SecureRandom random;

    /**
     * Creates the command. It reaches a running cluster through the connector and generates IDs and keys from the
     * random source.
     */
    public CredentialCommand(ClusterConnector connector, SecureRandom random) {
        this.connector = connector;
        this.random = random;
    }

    @Override
    public void run() {
        throw usageError("missing subcommand: add, list, set or remove");
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description =
                    "Add a credential and print it. Grant it access with --send, --consume or --role. Only CMQ SDKs need an ID that begins with AKID.")
    void add(
            @Mixin ClusterOptions cluster,
            @Parameters(arity = "0..1", paramLabel = "SECRET_ID", description = "Secret ID; generated if omitted")
                    @Nullable
                    String secretId,
            @Option(
                            names = "--secret-key",
                            arity = "0..1",
                            interactive = true,
                            paramLabel = "SECRET_KEY",
                            description =
                                    "Secret key of at least 16 characters; generated if omitted, and prompted for if the option has no"
                                            + " value")
                    @Nullable
                    String secretKey,
            @Mixin RoleOptions access,
            @Option(
                            names = "--tenant",
                            paramLabel = "TENANT",
                            defaultValue = "default",
                            description = "Tenant that the credential belongs to; cannot be changed later")
                    String tenant,
            @Option(names = "--near", paramLabel = "NAME", description = NEAR) @Nullable String near,
            @Option(names = "--json", description = "Print JSON") boolean isJson)
            throws IOException {
        var generated = Credential.generate(random);
        var added = new Credential(
                        Optional.ofNullable(secretId).orElse(generated.secretId()),
                        Optional.ofNullable(secretKey).orElse(generated.secretKey()))
                .withTenant(tenant)
                .withNear(Optional.ofNullable(near).orElse(""));
        var roles = access.roles();
        if (roles == null) {
            throw CredentialException.noGrant(added.secretId());
        }
        NewKeys.checked(added.secretId(), added.secretKey());
        added = added.withRoles(roles);
        users(cluster).add(added);
        if (isJson) {
            JsonPrinter.print(out(), members(User.of(added), true));
        } else {
            out().println("secretId   " + added.secretId());
            out().println("secretKey  " + added.secretKey());
        }
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List the IDs and roles of all credentials. Keys are printed only with --keys.")
    void list(
            @Mixin ClusterOptions cluster,
            @Option(
                            names = "--keys",
                            description =
                                    "Also print the stored keys, which are verifiers unless the ID begins with AKID")
                    boolean isWithKeys,
            @Option(names = "--json", description = "Print JSON") boolean isJson)
            throws IOException {
        var users = users(cluster);
        if (isWithKeys) {
            RemoteUsers.requireKeys(users, "--keys");
        }
        var credentials = users.list();
        if (isJson) {
            JsonPrinter.print(
                    out(),
                    credentials.stream()
                            .map(credential -> members(credential, isWithKeys))
                            .toList());
            return;
        }
        for (var credential : credentials) {
            var line = new StringBuilder(credential.secretId());
            if (isWithKeys) {
                line.append(' ').append(credential.keys().get(0));
            }
            line.append(" roles=").append(String.join(",", credential.roles()));
            if (!credential.isOfDefaultTenant()) {
                line.append(" tenant=").append(credential.tenant());
            }
            credential.near().ifPresent(near -> line.append(" near=").append(near));
            if (credential.hasOlderKey()) {
                line.append(" older-key=").append(isWithKeys ? credential.keys().get(1) : "valid");
            }
            out().println(line);
        }
    }

    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description = "Change the roles, the key or the shard of a credential. A new key replaces the"
                    + " previous one, whose connections are closed. --role, --send and --consume together replace"
                    + " all current roles, and --role= removes them.")
    void set(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "SECRET_ID", description = "Secret ID of the credential") String secretId,
            @Mixin RoleOptions access,
            @Option(names = "--near", paramLabel = "NAME", description = NEAR + "; --near= selects the home shard")
                    @Nullable
                    String near,
            @Option(
                            names = "--yes",
                            description =
                                    "Move the credential even if it leaves prepared transactions or MQTT sessions behind")
                    boolean isConfirmed,
            @ArgGroup @Nullable NewKey newKey,
            @Option(
                            names = "--overlap",
                            description = "Keep the previous key valid beside the new one, until --remove-older-key")
                    boolean overlaps,
            @Option(
                            names = "--remove-older-key",
                            description = "Keep only the newest existing key; connections that use the older"
                                    + " key are closed")
                    boolean isOlderKeyDropped) {
        var roles = access.roles();
        if (roles == null && near == null && newKey == null && !isOlderKeyDropped) {
            throw usageError(
                    "nothing to change: specify --send, --consume, --role, --near, --new-key, --secret-key or --remove-older-key");
        }
        if (overlaps && newKey == null) {
            throw usageError("--overlap requires --new-key or --secret-key");
        }
        var key = newKey == null ? null : NewKeys.checked(secretId, newKey.key(random));
        users(cluster)
                .change(
                        secretId,
                        new CredentialChange(roles, isOlderKeyDropped, key, near, isConfirmed).withOverlap(overlaps));
        out().println("Changed " + secretId);
        if (newKey != null && newKey.isGenerated) {
            out().println("secretKey  " + key);
        }
    }

    /** The mutually exclusive options that either generate or supply a new key. */
    static final class NewKey {
        @Option(names = "--new-key", required = true, description = "Generate a new key and print it")
        private boolean isGenerated;

        @Option(
                names = "--secret-key",
                required = true,
                arity = "0..1",
                interactive = true,
                paramLabel = "SECRET_KEY",
                description = "New secret key of at least 16 characters; prompted for if the option has no value")
        private @Nullable String given;

        private String key(SecureRandom random) {
            return given == null ? Credential.generate(random).secretKey() : given;
        }
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Remove a credential and close the connections that use it.")
    void remove(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "SECRET_ID", description = "Secret ID of the credential") String secretId) {
        users(cluster).remove(secretId);
        out().println("Removed " + secretId);
    }

    private UserRegistry users(ClusterOptions cluster) {
        return cluster.remote()
                .<UserRegistry>map(RemoteUsers::new)
                .orElseGet(() -> LocalUsers.of(cluster.home(), connector));
    }

    private static Map<String, @Nullable Object> members(User credential, boolean isWithKey) {
        var members = new LinkedHashMap<String, @Nullable Object>();
        members.put("secretId", credential.secretId());
        if (isWithKey) {
            members.put("secretKey", credential.keys().get(0));
        }
        members.put("roles", credential.roles());
        members.put("canSign", Credential.canSign(credential.secretId()));
        if (!credential.isOfDefaultTenant()) {
            members.put("tenant", credential.tenant());
        }
        credential.near().ifPresent(near -> members.put("near", near));
        return members;
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
