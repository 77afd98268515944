/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import io.quorummq.config.ConfigOverrides;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.config.ShellQuoter;
import io.quorummq.core.credential.CommandKey;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.core.credential.HashedKey;
import io.quorummq.core.credential.StoredKeys;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.file.TextFile;
import io.quorummq.core.socket.SocketOwners;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * Resolves the credential of a client command. The sources, in order of precedence, are the instance directory given by
 * {@code --home}, the credential in the environment, the instance directory named in the environment, and the instance
 * directory that {@code run} creates in the working directory.
 */
public final class LoginOptions {
    private static final String ID = "QUORUMMQ_SECRET_ID";
    private static final String KEY = "QUORUMMQ_SECRET_KEY";
    private static final String HOME = "QUORUMMQ_HOME";
    public static final String HOME_ENDPOINT = "QUORUMMQ_HOME_ENDPOINT";
    private static final String DEFAULT_HOME = "quorummq-data";

    private final Map<String, String> environment;
    private final Path workingDirectory;

    @Option(
            names = "--home",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            description = "Instance directory of the node whose credential to use (default: the environment"
                    + " variables " + ID + " and " + KEY + ", then $QUORUMMQ_HOME, then ./quorummq-data)")
    private @Nullable Path home;

    /** Creates the options for a command with the given environment and working directory. */
    public LoginOptions(Map<String, String> environment, Path workingDirectory) {
        this(environment, workingDirectory, null);
    }

    /** Creates the options for a command that parses {@code --home} itself. */
    public LoginOptions(Map<String, String> environment, Path workingDirectory, @Nullable Path home) {
        this.home = home;
        this.environment = Map.copyOf(environment);
        this.workingDirectory = workingDirectory;
    }

    /**
     * Returns the CMQ API endpoint of the node in the instance directory: the one that the node publishes while it is
     * running, or otherwise the configured one.
     */
    public Optional<URI> endpoint() {
        var chosen = chosenHome();
        var file = chosen.cmqEndpoint();
        try {
            if (Files.exists(file)) {
                return Optional.of(URI.create(Files.readString(file).strip()));
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new CredentialException("failed to read the node's endpoint from " + file + ": " + e, e);
        }
        if (!Files.exists(chosen.brokerXml())) {
            return Optional.empty();
        }
        var port = new ConfigOverrides(PortSettings.USUAL, environment, Map.of()).port(chosen, Port.CMQ);
        if (port == 0) {
            // The port is chosen at each start, so any server on the default port would be a different one.
            throw new IllegalStateException(howToStart());
        }
        return Optional.of(URI.create("http://127.0.0.1:" + port));
    }

    /** Returns where the node of {@code QUORUMMQ_HOME} is, if the command runs in another container that mounts its directory. */
    public Optional<String> endpointOfMountedHome() {
        return Optional.ofNullable(environment.get(HOME_ENDPOINT))
                .map(String::strip)
                .filter(url -> home == null && environment.containsKey(HOME) && !url.isEmpty());
    }

    /** Returns advice for the user when no node responds at the instance directory's endpoint. */
    public String howToStart() {
        if (endpointOfMountedHome().isPresent()) {
            return "the endpoint is that of " + HOME_ENDPOINT + "; to use another node, specify it with --endpoint";
        }
        var chosen = chosenHome();
        if (!Files.exists(chosen.brokerXml())) {
            return "specify the node with --endpoint, or its instance directory with --home";
        }
        if (chosen.isStandby()) {
            return chosen.standbyAdvice();
        }
        return "no node is running in " + chosen.directory() + ", or it is still starting; to start it: "
                + (Files.exists(chosen.launcher())
                        ? ShellQuoter.of(chosen.launcher()) + " run"
                        : "quorummq run --home " + ShellQuoter.of(chosen.directory()));
    }

    /** Returns the selected instance directory, which may not exist. */
    public InstanceDirectory chosenHome() {
        return InstanceDirectory.at(home != null ? home : defaultHome());
    }

    private Path defaultHome() {
        return workingDirectory.resolve(environment.getOrDefault(HOME, DEFAULT_HOME));
    }

    /**
     * Returns the credential. If there is none, throws a {@link CredentialException} that explains
     * how to provide one.
     */
    public Credential required() {
        return find().orElseThrow(LoginOptions::noCredential);
    }

    /**
     * Works like {@link #required}, but for the commands that need no credential that can sign requests. If the user's key
     * is stored only as a hash, the password is the node's {@link CommandKey}.
     */
    public ClientLogin login() {
        if (isFromEnvironment()) {
            var user = variable(ID);
            return Credential.canSign(user) ? ClientLogin.of(required()) : new ClientLogin(user, variable(KEY));
        }
        if (!hasHome()) {
            throw noCredential();
        }
        var login = loginOf(chosenHome());
        return new ClientLogin(login.user(), login.password(), true);
    }

    private static ClientLogin loginOf(InstanceDirectory chosen) {
        var user = commandUserOf(chosen);
        if (hasReadableKey(user)) {
            return ClientLogin.of(user);
        }
        return CommandKey.read(new DurableFile(chosen.commandKey()))
                .map(key -> new ClientLogin(user.secretId(), key.value()))
                .orElseGet(() -> ClientLogin.of(withReadableKey(chosen)));
    }

    /**
     * Returns the credential, if any source provides one. Throws {@link CredentialException} if the credential cannot
     * be used.
     */
    public Optional<Credential> find() {
        if (isFromEnvironment()) {
            return Optional.of(new Credential(variable(ID), variable(KEY)));
        }
        return hasHome() ? Optional.of(withReadableKey(chosenHome())) : Optional.empty();
    }

    private static CredentialException noCredential() {
        return new CredentialException("no credential found: set " + ID + " and " + KEY
                + ", or specify the node's instance directory with --home DIR");
    }

    private boolean hasHome() {
        return home != null || Files.exists(chosenHome().credentials());
    }

    /** Returns whether the credential is that of the environment, and not that of an instance directory. */
    public boolean isFromEnvironment() {
        return home == null && (environment.containsKey(ID) || environment.containsKey(KEY));
    }

    private String variable(String name) {
        var value = environment.get(name);
        if (value == null) {
            throw new CredentialException(name + " is not set: " + ID + " and " + KEY + " must be set together");
        }
        // An environment file from another operating system can leave line endings in the value.
        return value.strip();
    }

    private static Credential commandUserOf(InstanceDirectory home) {
        var all = credentialsOf(home);
        var preferred = new ArrayList<Predicate<Credential>>();
        if (Files.exists(home.commandUser())) {
            var named = nameIn(home.commandUser());
            preferred.add(user -> user.secretId().equals(named));
            preferred.add(Credential::hasFullAccess);
        }
        preferred.add(user -> user.canSign() && hasReadableKey(user));
        preferred.add(user -> !HashedKey.isHashed(user.secretKey()));
        return Stream.concat(preferred.stream().flatMap(rule -> all.stream().filter(rule)), all.stream())
                .findFirst()
                .orElseThrow(() -> noReadableKey(home));
    }

    private static Credential withReadableKey(InstanceDirectory home) {
        var usable = credentialsOf(home).stream()
                .filter(LoginOptions::hasReadableKey)
                .toList();
        return Stream.concat(usable.stream().filter(Credential::canSign), usable.stream())
                .findFirst()
                .orElseThrow(() -> noReadableKey(home));
    }

    private static CredentialException noReadableKey(InstanceDirectory home) {
        return new CredentialException("credential file " + home.credentials()
                + " has no credential with a readable key; set " + ID + " and " + KEY);
    }

    private static boolean hasReadableKey(Credential credential) {
        return StoredKeys.isPlaintext(credential.secretKey());
    }

    private static List<Credential> credentialsOf(InstanceDirectory home) {
        if (!Files.exists(home.credentials())) {
            throw new CredentialException("no instance directory at " + home.directory()
                    + ": specify one with --home or " + HOME + ", or create one with 'quorummq create'");
        }
        SocketOwners.trustOwnerOf(home.directory());
        SocketOwners.trustPortsIn(home.openPorts());
        return CredentialFile.open(home.credentials()).list();
    }

    private static String nameIn(Path file) {
        try {
            return TextFile.read(file).strip();
        } catch (IOException e) {
            throw new CredentialException("failed to read the user name from " + file + ": " + e, e);
        }
    }
}
