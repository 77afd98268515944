/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what {@code quorummq check} reports about the address to which an acceptor redirects its clients. */
final class RedirectAddressTest {
    @TempDir
    Path home;

    private List<ConfigFinding> check(String protocols, String address) throws IOException {
        var file = Files.writeString(home.resolve("broker.xml"), """
                <configuration xmlns="urn:activemq"><core xmlns="urn:activemq:core"><acceptors>
                  <acceptor name="front">tcp://127.0.0.1:5672?protocols=%s;amqpRedirectAddress=%s</acceptor>
                </acceptors></core></configuration>
                """.formatted(protocols, address));
        return BrokerConfiguration.read(file, home).findings();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mq-1.example.com:5672", "192.0.2.1:65535", "[2001:db8::1]:1"})
    void hostAndPortAreAccepted(String address) throws IOException {
        assertThat(check("AMQP", address)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"mq1", "mq1:0", "mq1:65536", "0.0.0.0:1", "[::]:1", "::1:1", "[0:0]:1", "..:1", "amqp://mq1:1"})
    void otherTextIsAMistake(String address) throws IOException {
        assertThat(check("AMQP", address))
                .singleElement()
                .matches(ConfigFinding::isError)
                .asString()
                .contains("acceptor 'front'", "amqpRedirectAddress is '" + address + "'", "allowed:");
    }

    @Test
    void addressOfAnAcceptorWithoutAmqpIsReported() throws IOException {
        assertThat(check("CORE", "mq1:5672")).singleElement().asString().contains("no effect without AMQP");
    }
}
