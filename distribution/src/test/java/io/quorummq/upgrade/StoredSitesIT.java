/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.ReleaseFixtures.LOGIN;
import static io.quorummq.upgrade.StoredDataContract.received;
import static io.quorummq.upgrade.StoredDataContract.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests disaster recovery from the log archive and the standby that {@code store_sites} in make.sh recorded. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@LongGroup.Upgrade
@ParameterizedClass
@EnumSource(value = ReleaseFixtures.class, from = "V0_4_0")
final class StoredSitesIT {
    @TempDir
    private Path directory;

    private final InstallationDirectory current = OldRelease.currentInstallation();
    private final ReleaseFixtures release;
    /** The port offset of the recorded standby. A restored instance uses the standby's ports too. */
    private final int portOffset;

    private final int corePort;
    private ReleasePorts ports;
    private NodeProcesses nodes;

    StoredSitesIT(ReleaseFixtures release) {
        this.release = release;
        portOffset = release.ports().offset() + 1;
        corePort = Port.CORE.defaultNumber() + portOffset;
    }

    @BeforeEach
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void unpack() throws IOException, InterruptedException {
        nodes = new NodeProcesses(directory);
        ports = new ReleasePorts(release);
        release.unpack("two-sites", directory);
    }

    @AfterEach
    void stopNodes() throws IOException {
        nodes.close();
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
        var standby = nodes.start(current, "standby");

        nodes.awaitSuccess(standby, "standby", "promote", "--force");
        awaitAllShards(standby);

        assertServesStoredData("before", "after");
        try (var tenant = new StoredSpreadTenant(corePort)) {
            tenant.assertPluginRuns(List.of(standby));
        }
    }

    /** A standby is upgraded before its primary, so it has to work with the newest release. Older sites are upgraded together. */
    @Test
    void upgradedStandbyFollowsItsPrimaryAndSwitchesOver() throws Exception {
        var version = release == ReleaseFixtures.newest() ? OldRelease.assemble(directory.resolve("old")) : current;
        var primary = nodes.start(version, "primary");
        var standby = nodes.start(current, "standby");
        nodes.awaitSuccess(primary, "queue", "show", "timeline");
        nodes.assertSucceeds(primary, "send", "timeline", "new");
        nodes.awaitSuccess(standby, "standby", "status");

        nodes.awaitSuccess(standby, "standby", "switchover");
        awaitAllShards(standby);

        assertServesStoredData("before", "after", "new");
    }

    private void restoreUntil(String time) throws IOException, InterruptedException {
        var raftPort = release.ports().named().get(Port.RAFT) + 1;
        var instance = nodes.create(current, "restored", new PortSettings(portOffset, Map.of(Port.RAFT, raftPort)));
        var home = instance.directory();
        nodes.assertSucceeds(instance, "restore", directory.resolve("backups").toString(), "--until", time);
        // A restore brings back neither the configuration nor the plugins.
        for (var name : List.of("etc/broker.xml", "lib/recorded/recorded-plugin.jar")) {
            Files.createDirectories(home.resolve(name).getParent());
            Files.copy(
                    directory.resolve("standby").resolve(name),
                    home.resolve(name),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        var restored = nodes.start(current, "restored");
        nodes.awaitSuccess(restored, "cluster", "resume");
        // Resuming restarts the engine of each shard.
        awaitAllShards(restored);
    }

    private void awaitAllShards(InstanceDirectory home) {
        nodes.awaitSuccess(home, "queue", "show", "timeline");
        nodes.awaitSuccess(home, "queue", "show", "near-input", "--tenant=spread");
        nodes.awaitSuccess(home, "queue", "show", "far-input", "--tenant=spread");
    }

    private void assertServesStoredData(String... timeline) throws Exception {
        try (var tenant = new StoredSpreadTenant(corePort)) {
            tenant.assertSubscriptionResumes();
            tenant.assertPreparedTransactionsCanBeCompleted();
        } catch (JMSException | XAException | RuntimeException e) {
            throw new AssertionError("Failed to read the stored data. Output of the nodes:\n" + nodes.output(), e);
        }
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + corePort);
                var connection = factory.createConnection(LOGIN.secretId(), LOGIN.secretKey())) {
            connection.start();
            assertThat(texts(received(connection, "timeline", timeline.length))).containsExactly(timeline);
        }
        if (release == ReleaseFixtures.V0_5_0) {
            var node = NodeEndpoints.atOffset(portOffset);
            AccessTable.measure(node, LOGIN)
                    .assertEquals("The access", AccessTable.upgraded(AccessTable.WITH_SETTINGS));
        }
    }
}
