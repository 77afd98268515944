/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.replication.identity.BootstrapToken;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Creates instance directories from the templates of the installation. New files are readable only by their owner, and
 * existing files are never modified.
 */
public final class InstanceDirectoryInitializer {
    private static final String ONLY_NODE = "n1";

    private final InstallationDirectory installation;
    private final InitialCredentialProvider firstCredential;

    /** Creates an initializer that reads templates from the given installation. */
    public InstanceDirectoryInitializer(InstallationDirectory installation, InitialCredentialProvider firstCredential) {
        this.installation = installation;
        this.firstCredential = firstCredential;
    }

    /**
     * Creates any missing directories and configuration files, using the default ports. A new instance becomes a
     * single-node cluster. An instance that has been used never gets another bootstrap token, because that would hide
     * the loss of its data.
     */
    public void createMissingFiles(InstanceDirectory home) {
        try {
            var isNew = !Files.exists(home.brokerXml());
            if (isNew && holdsMessages(home)) {
                throw new ConfigurationException(home.brokerXml() + " is missing although " + home.data()
                        + " contains messages: restore it, or copy " + installation.template("broker.xml"));
            }
            if (!isNew && !Files.exists(home.cluster())) {
                throw new ConfigurationException(home.cluster() + " is missing although " + home.brokerXml()
                        + " exists: restore it, or create a new instance with 'quorummq create', whose --from"
                        + " option migrates the configuration of an Artemis instance");
            }
            createDirectories(home);
            // The directory may be read-only, with a mount for each of the directories that a node needs.
            if (isNew && Files.isWritable(home.directory())) {
                createDirectory(home.lib());
            }
            if (!Files.exists(home.cluster())) {
                bootstrapSingleNodeCluster(home);
            }
            if (!Files.exists(home.logConfiguration())) {
                write(home.logConfiguration(), logConfiguration(), "rw-------");
            }
            // Write broker.xml last, because its presence marks the instance directory as complete.
            if (isNew) {
                write(home.brokerXml(), brokerXml(PortSettings.USUAL), "rw-------");
            }
        } catch (IOException e) {
            throw new ConfigurationException(
                    "cannot use " + home.directory() + " as an instance directory: " + FileFailure.text(e), e);
        }
    }

    /** Creates and returns the initial credential, or returns empty if the instance already has a credential file. */
    public Optional<Credential> addFirstCredential(InstanceDirectory home) {
        if (Files.exists(home.credentials())) {
            return Optional.empty();
        }
        var credential = firstCredential.get();
        createCredentialFile(home, credential);
        return Optional.of(credential);
    }

    private static CredentialFile createCredentialFile(InstanceDirectory home, Credential first) {
        if (!first.canSign()) {
            try {
                write(home.commandUser(), first.secretId() + "\n", "rw-------");
            } catch (IOException e) {
                throw new ConfigurationException("cannot create " + home.commandUser() + ": " + FileFailure.text(e), e);
            }
        }
        return CredentialFile.create(home.credentials(), first);
    }

    /** Fails unless the path is absent or an empty directory. */
    void requireEmpty(Path directory) {
        try {
            if (Files.exists(directory) && !isEmptyDirectory(directory)) {
                throw new ConfigurationException(directory + " exists and is not an empty directory");
            }
        } catch (IOException e) {
            throw new ConfigurationException("cannot create " + directory + ": " + FileFailure.text(e), e);
        }
    }

    /** Creates a complete instance directory, including its launcher script. */
    void create(InstanceDirectory home, InstanceSpec instance) {
        try {
            createDirectories(home);
            var token = instance.token();
            if (token != null) {
                new IdentityFiles(home.data()).write(token);
            }
            instance.cluster().write(home.cluster());
            write(home.logConfiguration(), instance.logConfiguration(), "rw-------");
            createDirectory(home.lib());
            createDirectory(home.bin());
            write(home.launcher(), launcherText(), "rwx------");
            if (!instance.credentials().isEmpty()) {
                var file = createCredentialFile(home, instance.credentials().get(0));
                instance.credentials().stream().skip(1).forEach(file::add);
            }
            write(home.brokerXml(), instance.brokerXml(), "rw-------");
        } catch (IOException e) {
            throw new ConfigurationException("cannot create " + home.directory() + ": " + FileFailure.text(e), e);
        }
    }

    /** Returns the broker configuration template with the given ports filled in. */
    String brokerXml(PortSettings ports) {
        return PortPlaceholders.of(template("broker.xml")).with(ports);
    }

    String logConfiguration() {
        return template("log4j2.properties");
    }

    /** Creates a directory that only its owner can access. An existing directory is left unchanged. */
    void createDirectory(Path directory) {
        try {
            OwnerOnlyFiles.createDirectory(directory);
        } catch (IOException e) {
            throw new ConfigurationException("cannot create " + directory + ": " + FileFailure.text(e), e);
        }
    }

    private void createDirectories(InstanceDirectory home) {
        createDirectory(home.directory());
        createDirectory(home.etc());
        createDirectory(home.data());
        createDirectory(home.log());
    }

    /**
     * Bootstraps a single-node cluster. The token is written before the cluster configuration, so a crash in between
     * leaves only a token, which the next attempt replaces.
     */
    private void bootstrapSingleNodeCluster(InstanceDirectory home) {
        var clusterId = uuid();
        var plan = ClusterPlan.singleNode(PortSettings.USUAL, false);
        var address = plan.addresses();
        if (plan.isTls()) {
            var authority = CertificateAuthority.create(clusterId, InstantSource.system(), firstCredential.random());
            createDirectory(home.tls());
            address.forEach((label, node) -> authority.issue(label, node.host(), home.tls()));
            authority.writeKey(home.tls());
        }
        new IdentityFiles(home.data()).write(new BootstrapToken(clusterId, ONLY_NODE, Map.of(ONLY_NODE, uuid())));
        new ClusterConfiguration(clusterId, ONLY_NODE, address).write(home.cluster());
    }

    private UUID uuid() {
        var random = firstCredential.random();
        return new UUID(random.nextLong(), random.nextLong());
    }

    private static boolean holdsMessages(InstanceDirectory home) {
        var files = new IdentityFiles(home.data());
        return Files.exists(home.data().resolve("journal"))
                || files.holdsShards()
                || files.identity().isPresent();
    }

    private String template(String name) {
        try {
            return Files.readString(installation.template(name), UTF_8);
        } catch (IOException e) {
            throw new ConfigurationException(
                    "the installation is incomplete: cannot read " + installation.template(name), e);
        }
    }

    /**
     * Returns the launcher script. It locates the instance directory relative to its own path, so that the directory
     * can be copied to another machine.
     */
    private String launcherText() {
        return """
            #!/bin/sh
            # Runs the commands of QuorumMQ for this instance.
            set -eu
            self=$0
            while [ -L "$self" ]; do
                target=$(readlink "$self")
                case $target in
                    /*) self=$target ;;
                    *) self=$(dirname "$self")/$target ;;
                esac
            done
            QUORUMMQ_HOME=$(cd "$(dirname "$self")/.." && pwd -P)
            export QUORUMMQ_HOME
            installed=%s
            program=${QUORUMMQ_INSTALLATION:-$installed}/bin/quorummq
            if [ ! -x "$program" ]; then
                echo "quorummq: there is no $program: name the installation by QUORUMMQ_INSTALLATION" >&2
                exit 2
            fi
            exec "$program" "$@"
            """.formatted(quoted(installation.directory()));
    }

    private static String quoted(Path path) {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }

    private static boolean isEmptyDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (var files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }

    private static void write(Path file, String text, String permissions) throws IOException {
        var temporary = Files.createTempFile(file.getParent(), ".new", null);
        Files.writeString(temporary, text, UTF_8);
        setPermissions(temporary, permissions);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void setPermissions(Path path, String permissions) throws IOException {
        if (Files.getFileAttributeView(path, PosixFileAttributeView.class) != null) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
        }
    }
}
