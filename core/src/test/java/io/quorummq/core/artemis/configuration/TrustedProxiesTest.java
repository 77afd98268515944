/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.gateway.TrustedProxies;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the list of sources that may send a PROXY header, and what {@code quorummq check} reports about it. */
final class TrustedProxiesTest {
    private static final String ENABLED = "proxyProtocolEnabled=true;";
    private static final String LIST = "proxyProtocolTrustedSources=";

    @TempDir
    Path home;

    private BrokerConfiguration read(String options) throws IOException {
        var file = Files.writeString(home.resolve("broker.xml"), """
                <configuration xmlns="urn:activemq"><core xmlns="urn:activemq:core"><acceptors>
                  <acceptor name="front">tcp://127.0.0.1:61616?%s</acceptor>
                </acceptors></core></configuration>
                """.formatted(options));
        return BrokerConfiguration.read(file, home);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.5             | 10.0.0.5      | true
            10.0.0.5             | 10.0.0.4      | false
            10.0.0.5,192.0.2.0/25 | 192.0.2.127  | true
            192.0.2.0/25         | 192.0.2.128   | false
            0.0.0.0/0            | 203.0.113.1   | true
            0.0.0.0/0            | ::1           | false
            fd00::/8             | fdff::1       | true
            fd00::/8             | fe00::1       | false
            fc00::/7             | fe80::1       | false
            2001:db8::/32        | ffff:ffff::1  | false
            2001:db8::5          | 2001:db8::5   | true
            ::/0                 | fd00::1       | true
            ::/0                 | 10.0.0.5      | false
            """)
    void sourceIsTrustedIfItIsInARange(String list, String source, boolean isTrusted) throws IOException {
        var configuration = read(ENABLED + LIST + list);
        var acceptor =
                configuration.artemis().getAcceptorConfigurations().iterator().next();

        assertThat(TrustedProxies.of(acceptor).orElseThrow().include(InetAddress.getByName(source)))
                .isEqualTo(isTrusted);
        assertThat(configuration.findings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"balancer.example", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "10.0.0.1,"})
    void invalidListIsAMistake(String list) throws IOException {
        assertThat(read(ENABLED + LIST + list).findings())
                .singleElement()
                .matches(ConfigFinding::isError)
                .asString()
                .contains("broker.xml", "acceptor 'front'", "proxyProtocolTrustedSources contains", "allowed:");
    }

    @Test
    void eachOptionWithoutTheOtherIsReported() throws IOException {
        assertThat(read(ENABLED).findings())
                .singleElement()
                .asString()
                .startsWith("fault")
                .contains("could claim any address", "proxyProtocolTrustedSources");
        assertThat(read(LIST + "10.0.0.5").findings())
                .singleElement()
                .asString()
                .contains("no effect without proxyProtocolEnabled=true");
    }
}
