/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static io.quorummq.config.ConfigOverridesTest.createHome;
import static io.quorummq.config.ConfigOverridesTest.maker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.RollingFileAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InstanceDirectoryInitializerTest {
    @TempDir
    private Path directory;

    @Test
    void newInstanceFilesAreAccessibleOnlyToOwner() throws Exception {
        var home = createHome(Map.of(), directory.resolve("home"), 0);

        for (var file : java.util.List.of(
                home.brokerXml(),
                home.logConfiguration(),
                home.credentials(),
                home.cluster(),
                home.data().resolve("bootstrap.properties"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .as(file.toString())
                    .isEqualTo("rw-------");
        }
        assertThat(home.launcher()).isExecutable();
        assertThat(home.data().toFile().list()).containsExactly("bootstrap.properties");
        assertThat(home.lib()).isEmptyDirectory();
    }

    @Test
    void rejectsNonEmptyDirectory() throws Exception {
        Files.createFile(directory.resolve("mine"));

        assertThatThrownBy(() -> createHome(Map.of(), directory, 0))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("not an empty directory");
        assertThat(directory.resolve("etc")).doesNotExist();
    }

    @Test
    void reportsReadableErrorWhenDirectoryCannotBeCreated() throws Exception {
        var file = Files.createFile(directory.resolve("file"));

        assertThatThrownBy(() -> createHome(Map.of(), file.resolve("home"), 0))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("cannot create " + file.resolve("home") + ": " + file + ": file already exists");
    }

    @Test
    void takesInitialCredentialFromEnvironment() {
        var environment = Map.of("QUORUMMQ_SECRET_ID", "AKIDmine", "QUORUMMQ_SECRET_KEY", "keyOfTheTestUser");
        var home = createHome(environment, directory.resolve("home"), 0);

        assertThat(CredentialFile.open(home.credentials()).list())
                .containsExactly(new Credential("AKIDmine", "keyOfTheTestUser").withRoles(List.of("quorummq-admin")));
    }

    @Test
    void rejectsIncompleteCredentialBeforeCreatingFiles() {
        var home = directory.resolve("home");

        assertThatThrownBy(() -> createHome(Map.of("QUORUMMQ_SECRET_ID", "AKIDmine"), home, 0))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("QUORUMMQ_SECRET_KEY");
        assertThat(home).doesNotExist();
    }

    @Test
    void generatedCredentialCanSignRequests() {
        var home = createHome(Map.of(), directory.resolve("home"), 0);

        assertThat(CredentialFile.open(home.credentials()).list())
                .singleElement()
                .satisfies(credential -> assertThat(credential.canSign()).isTrue());
    }

    @Test
    void leavesExistingFilesUnchanged() throws Exception {
        var home = createHome(Map.of(), directory.resolve("home"), 0);
        Files.writeString(home.brokerXml(), "edited");

        maker(Map.of()).createMissingFiles(home);

        assertThat(home.brokerXml()).hasContent("edited");
        assertThat(maker(Map.of()).addFirstCredential(home)).isEmpty();
    }

    @Test
    void rejectsMissingBrokerXmlWhenMessagesExist() throws Exception {
        var home = InstanceDirectory.at(directory.resolve("home"));
        Files.createDirectories(home.data().resolve("journal"));

        assertThatThrownBy(() -> maker(Map.of()).createMissingFiles(home))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("broker.xml is missing");
    }

    @Test
    void instanceCreatedByRunIsSingleNodeCluster() {
        var home = InstanceDirectory.at(directory.resolve("home"));

        maker(Map.of()).createMissingFiles(home);

        assertThat(home.lib()).isEmptyDirectory();
        var cluster = ClusterConfiguration.read(home.cluster());
        assertThat(cluster.nodes()).containsOnly(Map.entry("n1", new NodeAddress("127.0.0.1", 7400)));
        assertThat(new IdentityFiles(home.data()).token()).hasValueSatisfying(token -> {
            assertThat(token.clusterId()).isEqualTo(cluster.clusterId());
            assertThat(token.members()).containsOnlyKeys("n1");
        });
    }

    @Test
    void doesNotRecreateBootstrapTokenAfterDataLoss() throws Exception {
        var home = InstanceDirectory.at(directory.resolve("home"));
        maker(Map.of()).createMissingFiles(home);
        Files.delete(home.data().resolve("bootstrap.properties"));
        Files.delete(home.data());

        maker(Map.of()).createMissingFiles(home);
        Files.delete(home.brokerXml());
        maker(Map.of()).createMissingFiles(home);

        assertThat(home.data()).isEmptyDirectory();
        assertThat(home.brokerXml()).exists();
    }

    @Test
    void rejectsInstanceWithoutClusterConfiguration() throws Exception {
        var home = createHome(Map.of(), directory.resolve("home"), 0);
        Files.delete(home.cluster());

        assertThatThrownBy(() -> maker(Map.of()).createMissingFiles(home))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("cluster.properties is missing");
    }

    @Test
    void completesInterruptedInstanceCreation() throws Exception {
        var home = InstanceDirectory.at(directory.resolve("home"));
        maker(Map.of()).createMissingFiles(home);
        var first = ClusterConfiguration.read(home.cluster());
        Files.delete(home.brokerXml());

        maker(Map.of()).createMissingFiles(home);
        assertThat(ClusterConfiguration.read(home.cluster())).isEqualTo(first);

        Files.delete(home.brokerXml());
        Files.delete(home.cluster());
        maker(Map.of()).createMissingFiles(home);
        assertThat(new IdentityFiles(home.data()).token())
                .hasValueSatisfying(token -> assertThat(token.clusterId())
                        .isEqualTo(ClusterConfiguration.read(home.cluster()).clusterId()));
    }

    @Test
    void rejectsLockedInstanceUntilLockIsReleased() {
        var home = createHome(Map.of(), directory.resolve("home"), 0);
        var lock = InstanceDirectoryLock.of(home);

        assertThatThrownBy(() -> InstanceDirectoryLock.of(home))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("in use by another node (process "
                        + ProcessHandle.current().pid());
        lock.close();
        InstanceDirectoryLock.of(home).close();
    }

    @Test
    void logTemplateDisablesArtemisAuditLoggersAndLogsOwnAtInfo() {
        System.setProperty("quorummq.log", directory.toString());
        URI configuration =
                Path.of("..", "..", "etc", "log4j2.properties").toAbsolutePath().toUri();
        try (var context = new LoggerContext("test", null, configuration)) {
            context.start();

            for (var name : java.util.List.of("", ".base", ".resource", ".message")) {
                assertThat(context.getLogger("org.apache.activemq.audit" + name).getLevel())
                        .isEqualTo(Level.OFF);
            }
            assertThat(context.getLogger("org.apache.activemq.artemis.core").getLevel())
                    .isEqualTo(Level.WARN);
            assertThat(context.getLogger("io.quorummq.node.Node").getLevel()).isEqualTo(Level.INFO);
        } finally {
            System.clearProperty("quorummq.log");
        }
    }

    /** The log directory is a symbolic link, which Log4j does not follow by default. */
    @ParameterizedTest
    @CsvSource({"file, quorummq, 30, audit", "trail, audit, 400, quorummq"})
    void logTemplateDeletesOldFilesAtRollover(String appender, String name, int days, String other) throws IOException {
        var logs = Files.createSymbolicLink(directory.resolve("log"), Files.createDirectory(directory.resolve("logs")));
        var old = logFile(logs.resolve(name + "-2020-01-01-1.log.gz"), days + 1);
        var recent = logFile(logs.resolve(name + "-2020-01-03-1.log.gz"), days - 1);
        var unrelated = logFile(logs.resolve(other + "-2020-01-01-1.log.gz"), days + 1);
        var configuration = Files.writeString(
                directory.resolve("log4j2.properties"),
                Files.readString(Path.of("..", "..", "etc", "log4j2.properties"))
                        .replace("${sys:quorummq.log:-log}", logs.toString()));
        try (var context = new LoggerContext("test", null, configuration.toUri())) {
            context.start();
            context.getLogger("io.quorummq.audit").info("an entry for both files");

            context.getConfiguration()
                    .<RollingFileAppender>getAppender(appender)
                    .getManager()
                    .rollover();

            await().until(() -> Files.notExists(old));
        }
        assertThat(recent).exists();
        assertThat(unrelated).exists();
    }

    private static Path logFile(Path file, int daysOld) throws IOException {
        return Files.setLastModifiedTime(
                Files.createFile(file), FileTime.from(Instant.now().minus(Duration.ofDays(daysOld))));
    }
}
