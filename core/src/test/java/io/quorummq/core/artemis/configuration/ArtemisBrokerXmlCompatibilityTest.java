/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.DiskFullMessagePolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the broker.xml of an Artemis instance can be used unchanged. */
final class ArtemisBrokerXmlCompatibilityTest {
    private static final Path FILE = Path.of("src", "test", "resources", "artemis-instance", "broker.xml");

    @TempDir
    private Path home;

    private BrokerConfiguration read(String changed, String to) throws IOException {
        var text = Files.readString(FILE);
        assertThat(text).contains(changed);
        var file = Files.writeString(home.resolve("broker.xml"), text.replace(changed, to));
        var configuration = BrokerConfiguration.read(file, home);
        configuration.requireUsable();
        return configuration;
    }

    private static Map<String, Integer> ports(BrokerConfiguration configuration) {
        return configuration.acceptors().stream().collect(Collectors.toMap(Acceptor::name, Acceptor::port));
    }

    @Test
    void unsupportedProtocolsAreDroppedFromAcceptorsWithOneWarning() throws IOException {
        var configuration = read("HORNETQ,STOMP", "HORNETQ");

        assertThat(configuration.warnings())
                .hasSize(2)
                .anySatisfy(warning -> assertThat(warning).contains("HORNETQ").endsWith("no other protocol: hornetq"))
                .anySatisfy(warning ->
                        assertThat(warning).startsWith("ignored settings").contains("journal-type, "));
        assertThat(configuration.acceptors())
                .extracting(Acceptor::name)
                .containsExactly("artemis", "amqp", "stomp", "mqtt");
    }

    @Test
    void unknownProtocolFailsStartup() {
        assertThatThrownBy(() -> read("protocols=MQTT", "protocols=MQTTS"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'mqtt': protocol MQTTS")
                .hasMessageContaining("AMQP, CORE");
    }

    @Test
    void acceptorWithoutProtocolListServesAllProtocols() throws IOException {
        assertThat(ports(read("protocols=MQTT;", ""))).containsEntry("mqtt", 1883);
    }

    @Test
    void missingSettingsUseQuorumMqDefaults() throws IOException {
        var all = read("<max-disk-usage>90</max-disk-usage>", "");

        assertThat(all.minDiskFreeBytes()).isEqualTo(256L << 20);
        assertThat(all.artemis().getMinDiskFree()).isEqualTo(256L << 20);
        assertThat(all.requiredFreeBytes(100L << 30)).isEqualTo(256L << 20);
        assertThat(all.artemis().getAddressSettings())
                .extractingByKey("#")
                .extracting(AddressSettings::getDiskFullMessagePolicy)
                .isEqualTo(DiskFullMessagePolicy.FAIL);
    }

    /** A node stops participating below QuorumMQ's own free-space threshold, regardless of the file's setting. */
    @Test
    void configuredMaxDiskUsageIsApplied() throws IOException {
        var all = read("<max-disk-usage>90", "<max-disk-usage>80");

        assertThat(all.artemis().getMinDiskFree()).isEqualTo(-1);
        assertThat(all.artemis().getMaxDiskUsage()).isEqualTo(80);
        assertThat(all.requiredFreeBytes(100L << 30)).isEqualTo(20L << 30);
        assertThat(all.requiredFreeBytes(1L << 30)).isEqualTo(256L << 20);
        assertThat(all.minDiskFreeBytes()).isEqualTo(256L << 20);
    }

    @Test
    void keyStoreNextToBrokerXmlIsResolvedByFileName() throws IOException {
        Files.createDirectory(home.resolve("etc"));
        var keys = Files.writeString(home.resolve("etc/broker.ks"), "keys");

        var configuration = read("1883?", "1883?sslEnabled=true;keyStorePath=broker.ks;keyStorePassword=x;");

        assertThat(configuration.artemis().getAcceptorConfigurations())
                .anySatisfy(
                        acceptor -> assertThat(acceptor.getParams()).containsEntry("keyStorePath", keys.toString()));
    }

    @Test
    void commandLineOverridesAcceptorHostsAndPorts() throws IOException {
        var configuration = read("tcp://0.0.0.0:1883", "tcp://0.0.0.0:0").artemis();

        new AcceptorOverrides(Map.of(
                        "quorummq.acceptors.offset", "100",
                        "quorummq.host", "127.0.0.1",
                        "quorummq.amqp.port", "7")::get)
                .applyTo(configuration);

        assertThat(configuration.getAcceptorConfigurations())
                .extracting(acceptor ->
                        acceptor.getName() + "=" + acceptor.getParams().get("host") + ":"
                                + acceptor.getParams().get("port"))
                .containsExactly(
                        "artemis=127.0.0.1:61716",
                        "amqp=127.0.0.1:7",
                        "stomp=127.0.0.1:61713",
                        "hornetq=127.0.0.1:5545",
                        "mqtt=127.0.0.1:0");
    }

    @Test
    void rejectsPortOverrideThatCannotBeApplied() throws IOException {
        var configuration = read("protocols=AMQP;", "protocols=MQTT;").artemis();

        assertThatThrownBy(() -> new AcceptorOverrides(Map.of("quorummq.amqp.port", "7")::get).applyTo(configuration))
                .hasMessageContaining("quorummq.amqp.port")
                .hasMessageContaining("--port-offset");
        assertThatThrownBy(() ->
                        new AcceptorOverrides(Map.of("quorummq.acceptors.offset", "4000")::get).applyTo(configuration))
                .hasMessageContaining("'artemis' to port 65616")
                .hasMessageContaining("1 to 65535");
    }
}
