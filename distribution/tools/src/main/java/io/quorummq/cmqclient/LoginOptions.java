/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import io.quorummq.config.ConfigOverrides;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.config.ShellQuoter;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.CredentialFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** Returns advice for the user when no node responds at the instance directory's endpoint. */
    public String howToStart() {
        var chosen = chosenHome();
        if (!Files.exists(chosen.brokerXml())) {
            return "specify the node with --endpoint, or its instance directory with --home";
        }
        if (chosen.isStandby()) {
            return chosen.standbyAdvice();
        }
        return "no node is running in " + chosen.directory() + "; to start it: "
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
        return find().orElseThrow(() -> new CredentialException("no credential found: set " + ID + " and " + KEY
                + ", or specify the node's instance directory with --home DIR"));
    }

    /** Works like {@link #required}, but for the commands that need no credential that can sign requests. */
    public ClientLogin login() {
        if (home == null && environment.containsKey(ID) && !Credential.canSign(variable(ID))) {
            return new ClientLogin(variable(ID), variable(KEY));
        }
        var signing = required();
        var named = chosenHome().commandUser();
        if (isFromEnvironment() || !Files.exists(named)) {
            return ClientLogin.of(signing);
        }
        var user = nameIn(named);
        var usable = usableCredentials(chosenHome().directory());
        return ClientLogin.of(Stream.concat(
                        usable.stream()
                                .filter(credential -> credential.secretId().equals(user)),
                        usable.stream().filter(Credential::hasFullAccess))
                .findFirst()
                .orElse(signing));
    }

    /**
     * Returns the credential, if any source provides one. Throws {@link CredentialException} if the credential cannot
     * be used.
     */
    public Optional<Credential> find() {
        if (isFromEnvironment()) {
            return Optional.of(new Credential(variable(ID), variable(KEY)));
        }
        return home != null || Files.exists(chosenHome().credentials())
                ? Optional.of(preferablySigning(chosenHome().directory()))
                : Optional.empty();
    }

    private boolean isFromEnvironment() {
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

    private static Credential preferablySigning(Path home) {
        var usable = usableCredentials(home);
        return Stream.concat(usable.stream().filter(Credential::canSign), usable.stream())
                .findFirst()
                .orElseThrow(() -> new CredentialException(
                        "credential file " + InstanceDirectory.at(home).credentials()
                                + " has no credential with a readable key; set " + ID + " and " + KEY));
    }

    private static List<Credential> usableCredentials(Path home) {
        var file = InstanceDirectory.at(home).credentials();
        if (!Files.exists(file)) {
            throw new CredentialException(
                    "no instance directory at " + InstanceDirectory.at(home).directory()
                            + ": specify one with --home or " + HOME + ", or create one with 'quorummq create'");
        }
        return CredentialFile.open(file, System::nanoTime).list().stream()
                .filter(credential -> credential.plaintextKeys().contains(credential.secretKey()))
                .toList();
    }

    private static String nameIn(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new CredentialException("failed to read the user name from " + file + ": " + e, e);
        }
    }
}
