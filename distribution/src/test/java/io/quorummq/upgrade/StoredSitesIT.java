/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.StoredCluster.LOGIN;
import static io.quorummq.upgrade.StoredDataContract.received;
import static io.quorummq.upgrade.StoredDataContract.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests disaster recovery from the log archive and the standby that {@code store_sites} in make.sh recorded. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@LongGroup.Upgrade
final class StoredSitesIT {
    private static final ReleaseFixtures RELEASE = ReleaseFixtures.V0_4_0;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** The port offset of the recorded standby. A restored instance uses the standby's ports too. */
    private static final int PORT_OFFSET = 3881;

    private static final int RAFT_PORT = 16_465;
    private static final int CORE_PORT = 61_616 + PORT_OFFSET;

    @TempDir
    private Path directory;

    private final InstallationDirectory current = OldRelease.currentInstallation();
    private final List<Process> processes = new ArrayList<>();
    private ReleasePorts ports;

    @BeforeEach
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void unpack() throws IOException, InterruptedException {
        ports = new ReleasePorts(RELEASE);
        RELEASE.unpack("two-sites", directory);
    }

    @AfterEach
    void stopNodes() throws IOException {
        for (var process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
        ports.close();
    }

    @Test
    void logArchiveIsRestoredToItsEnd() throws Exception {
        restoreUntil("latest");

        assertServesStoredData("before", "after");
    }

    @Test
    void logArchiveIsRestoredToAnEarlierTime() throws Exception {
        var facts = new Properties();
        try (var in = Files.newBufferedReader(directory.resolve("facts.properties"))) {
            facts.load(in);
        }

        restoreUntil(facts.getProperty("between-sends"));

        assertServesStoredData("before");
    }

    @Test
    void standbyIsPromotedWithoutItsPrimary() throws Exception {
        var standby = start(current, "standby");

        awaitSuccess(standby, "standby", "promote", "--force");
        awaitAllShards(standby);

        assertServesStoredData("before", "after");
        try (var tenant = new StoredSpreadTenant(CORE_PORT)) {
            tenant.assertPluginRuns(List.of(standby));
        }
    }

    /** A standby is upgraded before its primary, so the two versions have to work together. */
    @Test
    void upgradedStandbyFollowsOldPrimaryAndSwitchesOver() throws Exception {
        var primary = start(OldRelease.assemble(RELEASE, directory.resolve("old")), "primary");
        var standby = start(current, "standby");
        awaitSuccess(primary, "queue", "show", "timeline");
        assertSucceeds(primary, "send", "timeline", "new");
        awaitSuccess(standby, "standby", "status");

        awaitSuccess(standby, "standby", "switchover");
        awaitAllShards(standby);

        assertServesStoredData("before", "after", "new");
    }

    private void restoreUntil(String time) throws IOException, InterruptedException {
        var home = directory.resolve("restored");
        var creation =
                launch(current, "create", home.toString(), "--port-offset=" + PORT_OFFSET, "--raft-port=" + RAFT_PORT);
        assertThat(creation.waitFor()).as(output()).isZero();
        assertSucceeds(
                InstanceDirectory.at(home),
                "restore",
                directory.resolve("backups").toString(),
                "--until",
                time);
        // A restore brings back neither the configuration nor the plugins.
        for (var name : List.of("etc/broker.xml", "lib/recorded/recorded-plugin.jar")) {
            Files.createDirectories(home.resolve(name).getParent());
            Files.copy(
                    directory.resolve("standby").resolve(name),
                    home.resolve(name),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        var restored = start(current, "restored");
        awaitSuccess(restored, "cluster", "resume");
        // Resuming restarts the engine of each shard.
        awaitAllShards(restored);
    }

    private void awaitAllShards(InstanceDirectory home) {
        awaitSuccess(home, "queue", "show", "timeline");
        awaitSuccess(home, "queue", "show", "near-input", "--tenant=spread");
        awaitSuccess(home, "queue", "show", "far-input", "--tenant=spread");
    }

    private void assertServesStoredData(String... timeline) throws IOException, JMSException {
        try (var tenant = new StoredSpreadTenant(CORE_PORT)) {
            tenant.assertSubscriptionResumes();
            tenant.assertPreparedTransactionsCanBeCompleted();
        } catch (JMSException | XAException | RuntimeException e) {
            throw new AssertionError("Failed to read the stored data. Output of the nodes:\n" + output(), e);
        }
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + CORE_PORT);
                var connection = factory.createConnection(LOGIN.secretId(), LOGIN.secretKey())) {
            connection.start();
            assertThat(texts(received(connection, "timeline", timeline.length))).containsExactly(timeline);
        }
    }

    private InstanceDirectory start(InstallationDirectory version, String instance) throws IOException {
        var home = directory.resolve(instance);
        launch(version, "run", "--home", home.toString());
        return InstanceDirectory.at(home);
    }

    private Process launch(InstallationDirectory version, String... words) throws IOException {
        var builder = new ProcessBuilder(
                        version.directory().resolve("bin/quorummq").toString())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(directory.resolve("output").toFile()));
        builder.command().addAll(List.of(words));
        builder.environment().put("QUORUMMQ_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xmx512m");
        var process = builder.start();
        processes.add(process);
        return process;
    }

    private void awaitSuccess(InstanceDirectory home, String... words) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> assertSucceeds(home, words));
    }

    private void assertSucceeds(InstanceDirectory home, String... words) throws IOException {
        var result = InProcessCommand.run(home, words);
        assertThat(result.exitCode())
                .as("%s%nOutput of the nodes:%n%s", result.output(), output())
                .isZero();
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"));
    }
}
