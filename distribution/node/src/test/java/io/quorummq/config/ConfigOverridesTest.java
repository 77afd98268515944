/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.admin.AdminPlugin;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.node.backup.BackupPlugin;
import io.quorummq.replication.ReplicationPlugin;
import io.quorummq.rest.CmqBridge;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigOverridesTest {
    @TempDir
    private Path directory;

    private InstanceDirectory home;

    @BeforeEach
    void makeHome() {
        home = createHome(Map.of(), directory.resolve("home"), 0);
    }

    static InstanceDirectoryInitializer maker(Map<String, String> environment) {
        return new InstanceDirectoryInitializer(
                installation(), new InitialCredentialProvider(environment, new SecureRandom()));
    }

    static ClusterInitializer clusterMaker(Map<String, String> environment) {
        return new ClusterInitializer(
                installation(), new InitialCredentialProvider(environment, new SecureRandom()), InstantSource.system());
    }

    static InstanceDirectory createHome(Map<String, String> environment, Path directory, int portOffset) {
        return clusterMaker(environment)
                .createSingleNode(directory, ClusterPlan.singleNode(PortSettings.withOffset(portOffset), false));
    }

    private static InstallationDirectory installation() {
        return new InstallationDirectory(Path.of("..", "..").toAbsolutePath().normalize());
    }

    @Test
    void templateHasPlaceholderWithDefaultForEveryPort() throws Exception {
        var defaults = PortPlaceholders.of(Files.readString(home.brokerXml())).defaults();

        for (var port : EnumSet.complementOf(EnumSet.of(Port.RAFT, Port.RELAY))) {
            assertThat(Files.readString(home.brokerXml()))
                    .contains("${" + port.property() + ":" + port.defaultNumber() + "}");
            assertThat(defaults).containsEntry(port, port.defaultNumber());
        }
    }

    @Test
    void offsetShiftsEveryPort() {
        assertThat(new ConfigOverrides(PortSettings.withOffset(7), Map.of(), Map.of()).systemProperties(home))
                .isEqualTo(Map.of(
                        "quorummq.cmq.port", "8087",
                        "quorummq.core.port", "61623",
                        "quorummq.amqp.port", "5679",
                        "quorummq.admin.port", "9097",
                        "quorummq.raft.port", "7407"));
    }

    @Test
    void offsetAddsToOffsetUsedAtCreation() {
        var other = createHome(Map.of(), directory.resolve("other"), 100);

        assertThat(new ConfigOverrides(PortSettings.withOffset(7), Map.of(), Map.of()).systemProperties(other))
                .containsEntry("quorummq.cmq.port", "8187")
                .containsEntry("quorummq.raft.port", "7507");
    }

    @Test
    void offsetLeavesPeerPortUnchangedInMultiNodeCluster() {
        var homes = clusterMaker(Map.of())
                .create(directory.resolve("cluster"), ClusterPlan.onThisMachine(3, PortSettings.withOffset(0), false));

        assertThat(new ConfigOverrides(PortSettings.withOffset(7), Map.of(), Map.of()).systemProperties(homes.get(1)))
                .containsEntry("quorummq.cmq.port", "8088")
                .doesNotContainKey("quorummq.raft.port");
        assertThat(new ConfigOverrides(new PortSettings(7, Map.of(Port.RAFT, 9)), Map.of(), Map.of())
                        .systemProperties(homes.get(1)))
                .containsEntry("quorummq.raft.port", "9");
    }

    @Test
    void relayPortGivenAtCreationIsStoredForEachNode() {
        var ports = new PortSettings(0, Map.of(Port.RELAY, 7600));
        var second = clusterMaker(Map.of())
                .create(directory.resolve("cluster"), ClusterPlan.onThisMachine(3, ports, false))
                .get(1);

        assertThat(ReplicationPlugin.propertiesIn(BrokerConfiguration.read(second.brokerXml(), second.directory())))
                .containsEntry("relay-port", "7601");
        assertThat(new ConfigOverrides(PortSettings.withOffset(7), Map.of(), Map.of()).systemProperties(second))
                .containsEntry("quorummq.relay.port", "7608");
    }

    @Test
    void appliesOverridesInOrderOfPrecedence() {
        var environment = Map.of("QUORUMMQ_CMQ_PORT", "1", "QUORUMMQ_AMQP_PORT", "2", "QUORUMMQ_HOST", "::1");
        var ports = Map.of(Port.CMQ, 3, Port.CORE, 4);
        var properties = Map.of("quorummq.core.port", "5");

        assertThat(new ConfigOverrides(new PortSettings(1, ports), environment, properties).systemProperties(home))
                .isEqualTo(Map.of(
                        "quorummq.cmq.port", "3",
                        "quorummq.core.port", "5",
                        "quorummq.amqp.port", "2",
                        "quorummq.admin.port", "9091",
                        "quorummq.raft.port", "7401",
                        "quorummq.host", "::1"));
    }

    @Test
    void explicitPortIsNotShiftedOrValidatedAgainstOffset() {
        var ports = new PortSettings(5000, Map.of(Port.CORE, 10616));

        assertThat(new ConfigOverrides(ports, Map.of(), Map.of()).systemProperties(home))
                .containsEntry("quorummq.core.port", "10616")
                .containsEntry("quorummq.cmq.port", "13080");
        assertThat(new ConfigOverrides(PortSettings.withOffset(5000), Map.of("QUORUMMQ_CORE_PORT", "10616\r"), Map.of())
                        .systemProperties(home))
                .containsEntry("quorummq.core.port", "10616");
        assertThatThrownBy(() ->
                        new ConfigOverrides(PortSettings.withOffset(5000), Map.of(), Map.of()).systemProperties(home))
                .hasMessageContaining("core and AMQP port to 66616")
                .hasMessageContaining("--core-port");
    }

    @Test
    void portZeroFromAnySourcePicksFreePort() {
        var made = clusterMaker(Map.of())
                .createSingleNode(
                        directory.resolve("free"),
                        ClusterPlan.singleNode(new PortSettings(3, Map.of(Port.ADMIN, 0)), false));
        var ports = new PortSettings(7, Map.of(Port.CMQ, 0, Port.RAFT, 0));

        var properties = new ConfigOverrides(
                        ports, Map.of("QUORUMMQ_AMQP_PORT", "0"), Map.of("quorummq.core.port", "0"))
                .systemProperties(made);

        assertThat(properties.values())
                .hasSize(5)
                .doesNotHaveDuplicates()
                .allSatisfy(port -> assertThat(Integer.parseInt(port)).isBetween(1024, 65535));
    }

    @Test
    void rejectsRaftPortZeroWhenFixedPortIsRequired() {
        var homes = clusterMaker(Map.of())
                .create(directory.resolve("cluster"), ClusterPlan.onThisMachine(2, PortSettings.USUAL, false));
        var ports = new PortSettings(0, Map.of(Port.RAFT, 0));

        assertThatThrownBy(() -> new ConfigOverrides(ports, Map.of(), Map.of()).systemProperties(homes.get(0)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("--raft-port 0");
        assertThatThrownBy(() -> ClusterPlan.singleNode(ports, false))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("--raft-port 0");
    }

    @Test
    void secretsDoNotBecomeSystemProperties() {
        var environment = Map.of("QUORUMMQ_SECRET_ID", "AKIDa", "QUORUMMQ_SECRET_KEY", "b", "PATH", "/bin");

        assertThat(new ConfigOverrides(PortSettings.withOffset(0), environment, Map.of()).systemProperties(home))
                .isEmpty();
    }

    @Test
    void rejectsInvalidPortAndNamesItsSource() {
        assertThatThrownBy(() -> new ConfigOverrides(new PortSettings(0, Map.of(Port.AMQP, 70_000)), Map.of(), Map.of())
                        .systemProperties(home))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("--amqp-port")
                .hasMessageContaining("70000");
        assertThatThrownBy(() ->
                        new ConfigOverrides(PortSettings.withOffset(-9000), Map.of(), Map.of()).systemProperties(home))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("--port-offset -9000");
    }

    @Test
    void passesOffsetToAcceptorsWithoutPlaceholders() throws Exception {
        Files.copy(
                Path.of("..", "..", "core", "src", "test", "resources", "artemis-instance", "broker.xml"),
                home.brokerXml(),
                StandardCopyOption.REPLACE_EXISTING);

        assertThat(new ConfigOverrides(new PortSettings(7, Map.of(Port.AMQP, 5)), Map.of(), Map.of())
                        .systemProperties(home))
                .isEqualTo(Map.of(
                        "quorummq.acceptors.offset", "7",
                        "quorummq.amqp.port", "5",
                        "quorummq.cmq.port", "8087",
                        "quorummq.admin.port", "9097",
                        "quorummq.raft.port", "7407"));
        assertThat(new ConfigOverrides(new PortSettings(0, Map.of(Port.CORE, 0)), Map.of(), Map.of())
                        .systemProperties(home))
                .containsOnlyKeys("quorummq.core.port")
                .doesNotContainValue("0");
    }

    @Test
    void turningOnLoginsOrBackupsKeepsThePortOverridesOfAMigratedFile() throws Exception {
        var file = Files.writeString(directory.resolve("migrated.xml"), """
                <configuration><core xmlns="urn:activemq:core"><broker-plugins>
                  <broker-plugin class-name="io.quorummq.core.artemis.LoginPlugin"/>
                  <broker-plugin class-name="io.quorummq.node.backup.BackupPlugin"/>
                </broker-plugins></core></configuration>""");

        assertThat(BrokerConfiguration.read(file, directory).isPlainArtemis()).isTrue();
    }

    @Test
    void plainArtemisFileGetsPluginSettingsOfTemplate() throws Exception {
        var template = BrokerConfiguration.read(home.brokerXml(), home.directory());
        var plain = BrokerConfiguration.read(
                Files.writeString(
                        directory.resolve("plain.xml"),
                        "<configuration><core xmlns=\"urn:activemq:core\"/></configuration>"),
                directory);

        assertThat(plain.isPlainArtemis()).isTrue();
        assertThat(template.isPlainArtemis()).isFalse();
        for (var plugin : List.of(
                new QueuePlugin(), new ReplicationPlugin(), new CmqBridge(), new AdminPlugin(), new BackupPlugin())) {
            assertThat(plain.pluginSettings(plugin)).isEqualTo(template.pluginSettings(plugin));
        }
    }
}
