/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.ShellQuoter;
import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientUrlFormatterTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, false, false, tcp://127.0.0.1:7",
        "127.0.0.1, false, true,  amqp://127.0.0.1:7",
        "broker,    true,  true,  amqps://broker:7",
        "broker,    true,  false, tcp://broker:7?sslEnabled=true",
        "0.0.0.0,   false, false, tcp://127.0.0.1:7",
        "::1,       false, true,  amqp://[::1]:7"
    })
    void formatsAcceptorWithSchemeThatClientsExpect(String host, boolean isTls, boolean isAmqpAlone, String address) {
        assertThat(ClientUrlFormatter.of(new Acceptor("a", host, 7, isTls, isAmqpAlone)))
                .isEqualTo(address);
    }

    @Test
    void stompAndMqttUseTheirOwnSchemes() {
        assertThat(ClientUrlFormatter.of(new Acceptor("a", "0.0.0.0", 7, false, false), "STOMP"))
                .isEqualTo("stomp://127.0.0.1:7");
        assertThat(ClientUrlFormatter.of(new Acceptor("a", "node1", 7, true, false), "MQTT"))
                .isEqualTo("mqtts://node1:7");
    }

    @Test
    void formatsWildcardEndpointAsLoopback() {
        assertThat(ClientUrlFormatter.of(URI.create("http://0.0.0.0:8080"))).isEqualTo("http://127.0.0.1:8080");
        assertThat(ClientUrlFormatter.of(URI.create("https://[::1]:8080"))).isEqualTo("https://[::1]:8080");
    }

    @Test
    void quotesPathWithSpacesForShell() {
        assertThat(ShellQuoter.of(Path.of("/srv/queue-1/bin"))).isEqualTo("/srv/queue-1/bin");
        assertThat(ShellQuoter.of(Path.of("/srv/it's mine"))).isEqualTo("'/srv/it'\\''s mine'");
    }
}
