/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static io.quorummq.config.ConfigOverridesTest.clusterMaker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.peer.NodeAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterInitializerTest {
    private static final int RAFT = Port.RAFT.defaultNumber();

    @TempDir
    private Path directory;

    @Test
    void localClusterHasOneInstancePerNodeWithDistinctPorts() throws Exception {
        var homes = clusterMaker(Map.of())
                .create(directory.resolve("c"), ClusterPlan.onThisMachine(3, PortSettings.withOffset(100), false));

        assertThat(homes)
                .extracting(InstanceDirectory::directory)
                .containsExactly(directory.resolve("c/n1"), directory.resolve("c/n2"), directory.resolve("c/n3"));
        for (int i = 0; i < 3; i++) {
            var home = homes.get(i);
            var cluster = ClusterConfiguration.read(home.cluster());
            assertThat(cluster.self()).isEqualTo("n" + (i + 1));
            assertThat(cluster.own()).isEqualTo(new NodeAddress("127.0.0.1", 7500 + i));
            assertThat(Files.readString(home.brokerXml()))
                    .contains("${quorummq.cmq.port:" + (8180 + i) + "}")
                    .contains("${quorummq.admin.port:" + (9190 + i) + "}");
            assertThat(home.launcher()).isExecutable();
            assertThat(home.tls()).doesNotExist();
        }
    }

    @Test
    void writesExplicitPortsToConfiguration() throws Exception {
        var ports = new PortSettings(100, Map.of(Port.CORE, 10616, Port.RAFT, 7000));

        var homes = clusterMaker(Map.of()).create(directory.resolve("c"), ClusterPlan.onThisMachine(2, ports, false));

        assertThat(Files.readString(homes.get(1).brokerXml()))
                .contains("${quorummq.core.port:10617}")
                .contains("${quorummq.amqp.port:5773}");
        assertThat(ClusterConfiguration.read(homes.get(1).cluster()).own())
                .isEqualTo(new NodeAddress("127.0.0.1", 7001));
    }

    @Test
    void nodesShareClusterIdMembersAndInitialCredential() {
        var homes = clusterMaker(Map.of())
                .create(directory.resolve("c"), ClusterPlan.onThisMachine(3, PortSettings.withOffset(0), false));

        assertThat(homes.stream()
                        .map(home -> ClusterConfiguration.read(home.cluster()).of("n1"))
                        .distinct())
                .hasSize(1);
        var tokens = homes.stream()
                .map(home -> new IdentityFiles(home.data()).token().orElseThrow())
                .toList();
        assertThat(tokens.stream().map(token -> token.members()).distinct())
                .singleElement()
                .satisfies(members -> assertThat(members.values().stream().collect(Collectors.toSet()))
                        .hasSize(3));
        assertThat(tokens).extracting(token -> token.label()).containsExactly("n1", "n2", "n3");
        assertThat(homes.stream()
                        .map(home -> CredentialFile.open(home.credentials()).list())
                        .distinct())
                .hasSize(1);
    }

    @Test
    void nodesOnSeparateMachinesKeepDefaultPortsAndGetCertificates() throws Exception {
        var plan = ClusterPlan.onMachines(List.of("a=one.example", "b=10.0.0.2:7000"), PortSettings.USUAL, false);

        var homes = clusterMaker(Map.of()).create(directory.resolve("c"), plan);

        assertThat(ClusterConfiguration.read(homes.get(1).cluster()).nodes())
                .containsEntry("a", new NodeAddress("one.example", 7400))
                .containsEntry("b", new NodeAddress("10.0.0.2", 7000));
        for (var home : homes) {
            assertThat(Files.readString(home.brokerXml())).contains("${quorummq.cmq.port:8080}");
            assertThat(home.tls().resolve("node.crt")).exists();
            assertThat(home.tls().resolve("node.key")).exists();
        }
        assertThat(homes.get(0).tls().resolve("ca.key")).exists();
        assertThat(homes.get(1).tls().resolve("ca.key")).doesNotExist();
        assertThat(homes.get(1).tls().resolve("ca.crt"))
                .hasSameTextualContentAs(homes.get(0).tls().resolve("ca.crt"));
    }

    @Test
    void joiningNodeCopiesConfigurationOfExistingInstance() throws Exception {
        var maker = clusterMaker(Map.of());
        var existing = maker.create(
                        directory.resolve("c"), ClusterPlan.onThisMachine(1, PortSettings.withOffset(0), true))
                .get(0);
        Files.writeString(existing.brokerXml(), "<!-- edited ${quorummq.cmq.port:8080} -->");
        var before = ClusterConfiguration.read(existing.cluster());

        var joining = maker.createJoining(
                existing, NodeOption.of("add", "n2=localhost:7401", RAFT), directory.resolve("n2"), 1);

        var cluster = ClusterConfiguration.read(joining.cluster());
        assertThat(cluster.clusterId()).isEqualTo(before.clusterId());
        assertThat(cluster.self()).isEqualTo("n2");
        assertThat(cluster.nodes()).containsOnlyKeys("n1", "n2");
        assertThat(new IdentityFiles(joining.data()).token()).isEmpty();
        assertThat(joining.brokerXml()).hasContent("<!-- edited ${quorummq.cmq.port:8081} -->");
        assertThat(joining.tls().resolve("node.crt")).exists();
        assertThat(joining.tls().resolve("ca.key")).doesNotExist();
        assertThat(joining.credentials()).hasSameTextualContentAs(existing.credentials());
        assertThat(ClusterConfiguration.read(existing.cluster())).isEqualTo(before);
    }

    @Test
    void creatingJoiningNodeRequiresCaKey() {
        var maker = clusterMaker(Map.of());
        var second = maker.create(
                        directory.resolve("c"), ClusterPlan.onThisMachine(2, PortSettings.withOffset(0), true))
                .get(1);

        assertThatThrownBy(() -> maker.createJoining(
                        second, NodeOption.of("add", "n3=127.0.0.1:1", RAFT), directory.resolve("n3"), 2))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("ca.key is missing");
        assertThat(directory.resolve("n3")).doesNotExist();
    }

    /** Each error names the option, the value and what is allowed. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a=one,a=two             | --node a=two: duplicate node ID a
        a=one,b=one             | nodes a and b both use one:7400
        a                       | --node a; allowed: ID=HOST
        A=one                   | 'A' is not a valid node ID; allowed: 1 to 32
        id=one                  | 'id' is not a valid node ID
        a=one:eighty            | eighty
        a=one:0                 | --node a=one:0: invalid port 0
        a=                      | --node a=
        a=0.0.0.0               | other nodes cannot connect to the wildcard address
        a=sp ace                | 'sp ace' is not a valid host
        a=127.0.0.1,b=10.0.0.1  | node a at 127.0.0.1:7400 cannot be reached by node b at 10.0.0.1:7400
        """, quoteCharacter = '"')
    void rejectsInvalidOrUnreachableNodeSpecifications(String nodes, String refusal) {
        assertThatThrownBy(() -> ClusterPlan.onMachines(List.of(nodes.split(",")), PortSettings.USUAL, false))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(refusal);
    }

    @Test
    void rejectsOutOfRangeNumbersBeforeCreatingFiles() {
        assertThatThrownBy(() -> ClusterPlan.onThisMachine(0, PortSettings.withOffset(0), false))
                .hasMessageContaining("--nodes 0; allowed: 1 to 15");
        assertThatThrownBy(() -> ClusterPlan.onThisMachine(16, PortSettings.withOffset(0), false))
                .hasMessageContaining("--nodes 16; allowed: 1 to 15");
        assertThatThrownBy(() -> ClusterPlan.onThisMachine(2, new PortSettings(0, Map.of(Port.RAFT, 65535)), false))
                .hasMessageContaining("65536; allowed: 1 to 65535");
        assertThatThrownBy(() -> clusterMaker(Map.of())
                        .create(
                                directory.resolve("c"),
                                ClusterPlan.onThisMachine(3, PortSettings.withOffset(3918), false)))
                .isInstanceOf(ConfigurationException.class);
        assertThat(directory.resolve("c")).doesNotExist();
    }
}
