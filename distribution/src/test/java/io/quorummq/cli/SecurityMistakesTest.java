/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.PortSettings;
import io.quorummq.core.ConfigurationException;
import io.quorummq.node.InstanceValidator;
import io.quorummq.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node does not start with a security mistake, and reports it as {@code check} does. */
@Isolated("sets a system property")
final class SecurityMistakesTest {
    private final SecureRandom random = new SecureRandom();
    private InstanceDirectory home;

    @BeforeEach
    void createInstance(@TempDir Path directory) {
        var installation =
                new InstallationDirectory(Path.of("..").toAbsolutePath().normalize());
        home = new ClusterInitializer(
                        installation, new InitialCredentialProvider(Map.of(), random), InstantSource.system())
                .createSingleNode(directory.resolve("home"), ClusterPlan.singleNode(PortSettings.withOffset(0), false));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            sslenabled=true            | did you mean sslEnabled?
            sslEnabled=yes             | is read as false
            needClientAuth=true        | has no effect without sslEnabled=true
            proxyProtocolEnabled=true  | proxyProtocolTrustedSources is missing
            """)
    void acceptorOption(String option, String error) throws IOException {
        replace("?protocols=AMQP", "?" + option + ";protocols=AMQP");

        assertDoesNotStart(error);
    }

    @Test
    void peerPortOnANetworkWithoutCertificates() throws IOException {
        write("cluster.properties", Files.readString(home.cluster()).replace("127.0.0.1", "192.0.2.1"));

        assertDoesNotStart("node.crt is missing, so nothing protects the peer port 192.0.2.1");
    }

    @Test
    void misspelledPermission() throws IOException {
        replace("</acceptors>", """
                </acceptors><security-settings><security-setting match="#">
                <permission type="Send" roles="a"/></security-setting></security-settings>""");

        assertDoesNotStart("unknown permission type 'Send'");
    }

    @Test
    void secondElementOfAPlugin() throws IOException {
        replace("</broker-plugins>", "<broker-plugin class-name='io.quorummq.admin.AdminPlugin'/></broker-plugins>");

        assertDoesNotStart("has more than one <broker-plugin>");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            provider="https://id.invalid"                               | audience is missing
            provider="https://id.invalid" audience=a allowPlainJWT=true | allowPlainJWT is true
            provider="http://id.invalid" audience=a                     | does not use HTTPS
            """)
    void oidcModule(String options, String error) throws IOException {
        replace("</broker-plugins>", """
                <broker-plugin class-name="io.quorummq.core.artemis.LoginPlugin">
                <property key="external-logins" value="true"/></broker-plugin></broker-plugins>""");
        write("login.config", "activemq {" + ArtemisFixture.module("OIDC", "sufficient " + options) + "};");

        assertDoesNotStart(error);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            securityRoles.orders.readers.browse=true
            acceptorConfigurations.amqp.params.sslEnabled=true
            AMQPConnections.mirror.uri=tcp://localhost:1?sslEnabled=true
            jaasConfigs.activemq.modules.m.controlFlag=required
            """)
    void securitySettingInPropertiesThatAreNotEnabled(String property) throws IOException {
        write("broker.properties", "addressSettings.classless.maxDeliveryAttempts=5\n" + property);

        assertDoesNotStart("broker.properties line 2");
    }

    @Test
    void systemPropertyThatOverridesTheConfiguration() {
        System.setProperty(
                "broker.properties", home.etc().resolve("other.properties").toString());
        try {
            assertDoesNotStart("system property broker.properties");
        } finally {
            System.clearProperty("broker.properties");
        }
    }

    @Test
    void importedUserThatIsUnverified() throws IOException {
        write("artemis-users.properties", "admin = secretOfTheAdministrator");
        write("credential", Files.readString(home.credentials()) + "admin secretOfTheAdministrator roles=amq\n");
        assertDoesNotStart("there is no login.config to verify");

        write("login.config", "activemq {" + ArtemisFixture.filesModule("required", "real") + "};");
        assertThat(new InstanceValidator(home).errors()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "broker.xml",
                "broker.properties",
                "cluster.properties",
                "credential",
                "artemis-users.properties",
                "login.config"
            })
    void fileThatCannotBeDecoded(String name) throws IOException {
        var file = Files.writeString(home.etc().resolve(name), "# f\u00fcr alle\n", ISO_8859_1, CREATE, APPEND);

        assertThatThrownBy(() -> new Node(home, InstantSource.system(), random).close())
                .hasMessageContainingAll(file.toString(), "is not valid UTF-8 text");
    }

    private void assertDoesNotStart(String error) {
        var reported = new InstanceValidator(home).errors();
        assertThat(reported).singleElement().asString().contains(error);
        assertThatThrownBy(() -> new Node(home, InstantSource.system(), random).close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessage(reported.get(0));
    }

    private void replace(String text, String replacement) throws IOException {
        write("broker.xml", Files.readString(home.brokerXml()).replace(text, replacement));
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(home.etc().resolve(file), text);
    }
}
