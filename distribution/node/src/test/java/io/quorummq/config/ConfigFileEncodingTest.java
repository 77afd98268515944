/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.metadata.BrokerConfigFingerprint;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.replication.identity.ClusterConfiguration;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the files in an instance's {@code etc/} are read identically, regardless of the encoding and line endings
 * with which they were saved.
 */
final class ConfigFileEncodingTest {
    @TempDir
    private Path directory;

    private InstanceDirectory home;

    @BeforeEach
    void makeHome() {
        home = ConfigOverridesTest.createHome(
                Map.of("QUORUMMQ_SECRET_ID", "AKIDmine", "QUORUMMQ_SECRET_KEY", "keyOfTheTestUser"),
                directory.resolve("home"),
                3);
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, '', '\r\n'",
        "UTF-8, \uFEFF, '\n'",
        "UTF-8, \uFEFF, '\r\n'",
        "UTF-16LE, \uFEFF, '\r\n'",
        "UTF-16BE, \uFEFF, '\r\n'",
        "UTF-8, '\n\n', '\n'"
    })
    void readsFilesInAnyEncodingAndLineEnding(String encoding, String first, String lineEnd) throws IOException {
        var cluster = ClusterConfiguration.read(home.cluster());
        var acceptors = acceptors();
        var behaviour = BrokerConfigFingerprint.of(home.brokerXml(), List.of(), "", 1);

        for (var file : List.of(home.brokerXml(), home.cluster(), home.credentials())) {
            var text = first + Files.readString(file, UTF_8).replace("\n", lineEnd);
            Files.write(file, text.getBytes(Charset.forName(encoding)));
        }

        assertThat(ClusterConfiguration.read(home.cluster())).isEqualTo(cluster);
        assertThat(acceptors()).isEqualTo(acceptors);
        assertThat(BrokerConfigFingerprint.of(home.brokerXml(), List.of(), "", 1))
                .isEqualTo(behaviour);
        assertThat(CredentialFile.open(home.credentials()).list())
                .containsExactly(new Credential("AKIDmine", "keyOfTheTestUser").withRoles(List.of("quorummq-admin")));
        assertThat(new ConfigOverrides(PortSettings.withOffset(1), Map.of(), Map.of()).systemProperties(home))
                .containsEntry("quorummq.cmq.port", "8084");
    }

    @Test
    void joiningNodeGetsSameConfigurationRegardlessOfXmlEncoding() throws IOException {
        var text = Files.readString(home.brokerXml(), UTF_8)
                .replace("encoding=\"UTF-8\"", "encoding=\"ISO-8859-1\"")
                .replace("<address-settings>", "<address-settings><address-setting match=\"M\u00FCll\"/>");
        assertThat(text).contains("ISO-8859-1", "M\u00FCll");
        Files.write(home.brokerXml(), text.getBytes(ISO_8859_1));

        var added = ConfigOverridesTest.clusterMaker(Map.of())
                .createJoining(
                        home,
                        NodeOption.of("add", "n2=127.0.0.1:7499", Port.RAFT.defaultNumber()),
                        directory.resolve("n2"),
                        0);

        assertThat(BrokerConfigFingerprint.of(added.brokerXml(), List.of(), "", 1))
                .isEqualTo(BrokerConfigFingerprint.of(home.brokerXml(), List.of(), "", 1));
    }

    @Test
    void ignoresKeyCaseAndWhitespace() throws IOException {
        var cluster = ClusterConfiguration.read(home.cluster());
        var text = Files.readString(home.cluster(), UTF_8);

        Files.writeString(
                home.cluster(),
                text.replace("cluster.id=", "  Cluster.Id = ")
                        .replace("node.id=", "NODE.ID\t=\t")
                        .replace("node.n1=", "Node.N1 ="));
        Files.writeString(home.credentials(), "\tAKIDmine\u3000 keyOfTheTestUser\u00A0\r\n\r\n");

        assertThat(ClusterConfiguration.read(home.cluster())).isEqualTo(cluster);
        assertThat(CredentialFile.open(home.credentials()).list())
                .containsExactly(new Credential("AKIDmine", "keyOfTheTestUser").withFullAccess());
    }

    private List<?> acceptors() {
        return BrokerConfiguration.read(home.brokerXml(), home.directory()).acceptors();
    }
}
