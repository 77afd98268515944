/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.Limits;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.rest.push.IpNetworkSet;
import io.quorummq.rest.push.PushProxy;
import io.quorummq.rest.push.PushSettings;
import io.quorummq.rest.request.RequestSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RestSettingsTest {
    private static final MemoryBudget LARGE_HEAP = new MemoryBudget(2_000_000_000);

    @ParameterizedTest
    @CsvSource({"256, 4026, 2684, 1342, 16", "1024, 16105, 10737, 5368, 40", "65536, 30000, 20000, 10000, 64"})
    void defaultsAreLowerOnSmallHeaps(
            long heapMegabytes, int connections, int longPolls, int waiting, long bodyMegabytes) {
        var settings = RestSettings.of(Map.of(), new MemoryBudget(heapMegabytes << 20));

        assertThat(settings.maxConnections()).isEqualTo(connections);
        assertThat(settings.requests().maxLongPolls()).isEqualTo(longPolls);
        assertThat(settings.requests().maxWaitingRequests()).isEqualTo(waiting);
        assertThat(settings.maxBodyMemoryBytes() >> 20).isEqualTo(bodyMegabytes);
    }

    @Test
    void defaultsHaveExpectedValues() {
        assertThat(RestSettings.of(Map.of(), LARGE_HEAP))
                .isEqualTo(new RestSettings(
                        List.of(new ListenEndpoint(false, "127.0.0.1", 8080)),
                        OptionalInt.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        30_000,
                        64,
                        65_536,
                        1_048_576,
                        67_108_864,
                        80_000_000,
                        Duration.ofMinutes(1),
                        Duration.ofSeconds(30),
                        Duration.ofHours(2),
                        false,
                        false,
                        false,
                        new RequestSettings(List.of(), 20_000, 10_000, 67_108_864, Duration.ofSeconds(8)),
                        new PushSettings(new IpNetworkSet(List.of()), Optional.empty()),
                        new Limits(
                                1000,
                                16,
                                1_048_576,
                                1_048_576,
                                Duration.ofDays(365),
                                6,
                                false,
                                new Limits.QueueDefaults(345_600, 65_536))));
    }

    @Test
    void everyKeyIsRead() {
        var all = Map.ofEntries(
                Map.entry("host", "0.0.0.0"),
                Map.entry("port", "1"),
                Map.entry("https-port", "2"),
                Map.entry("endpoints", "a:3, https://[::1]:4"),
                Map.entry("key-store", "/k.p12"),
                Map.entry("key-store-password", "p"),
                Map.entry("trust-store", "/t.p12"),
                Map.entry("trust-store-password", "q"),
                Map.entry("advertised-addresses", "x:5,y:6"),
                Map.entry("max-connections", "7"),
                Map.entry("max-long-polls", "8"),
                Map.entry("max-waiting-requests", "12"),
                Map.entry("max-threads", "9"),
                Map.entry("max-header-bytes", "2000"),
                Map.entry("max-request-bytes", "3000"),
                Map.entry("max-body-memory-bytes", "4000000"),
                Map.entry("max-response-memory-bytes", "5000000"),
                Map.entry("idle-timeout-seconds", "50"),
                Map.entry("request-timeout-seconds", "10"),
                Map.entry("timestamp-window-seconds", "300"),
                Map.entry("leader-wait-seconds", "6"),
                Map.entry("gateway-errors", "true"),
                Map.entry("rest-allow-plaintext", "true"),
                Map.entry("rest-allow-configuration", "true"),
                Map.entry("push-allowed-networks", "10.0.0.0/8, fd00::1"),
                Map.entry("push-proxy", "http://a:b@proxy:3128"),
                Map.entry("push-proxy-bypass-networks", "10.1.0.0/16"),
                Map.entry("max-queues", "11"),
                Map.entry("default-retention-seconds", "60"),
                Map.entry("default-message-bytes", "none"),
                Map.entry("max-message-bytes", "65536"),
                Map.entry("max-delay-seconds", "3600"),
                Map.entry("strict-names", "true"));

        assertThat(RestSettings.of(all, LARGE_HEAP))
                .isEqualTo(new RestSettings(
                        List.of(
                                new ListenEndpoint(false, "0.0.0.0", 1),
                                new ListenEndpoint(true, "0.0.0.0", 2),
                                new ListenEndpoint(false, "a", 3),
                                new ListenEndpoint(true, "[::1]", 4)),
                        OptionalInt.empty(),
                        Optional.of(Path.of("/k.p12")),
                        Optional.of("p"),
                        Optional.of(new ClientTrustStore(Path.of("/t.p12"), "q")),
                        7,
                        9,
                        2000,
                        3000,
                        4_000_000,
                        5_000_000,
                        Duration.ofSeconds(50),
                        Duration.ofSeconds(10),
                        Duration.ofMinutes(5),
                        true,
                        true,
                        true,
                        new RequestSettings(List.of("x:5", "y:6"), 8, 12, 4_000_000, Duration.ofSeconds(6)),
                        new PushSettings(
                                new IpNetworkSet(List.of("10.0.0.0/8", "fd00::1")),
                                Optional.of(new PushProxy(
                                        "proxy",
                                        3128,
                                        Optional.of("Basic YTpi"),
                                        new IpNetworkSet(List.of("10.1.0.0/16"))))),
                        new Limits(
                                11,
                                16,
                                1_048_576,
                                65_536,
                                Duration.ofHours(1),
                                6,
                                true,
                                new Limits.QueueDefaults(60, Integer.MAX_VALUE))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            colour                | red       | unknown property 'colour'
            port                  | 70000     | 'port' of io.quorummq.rest.CmqBridge is '70000'; allowed: 0 to 65535
            port                  | x         | 'x'; allowed: 0 to 65535
            max-threads           | 1         | '1'; allowed: 8 to 1000
            idle-timeout-seconds  | 30        | 'idle-timeout-seconds' of io.quorummq.rest.CmqBridge is '30'; allowed: 40 to 3600
            default-retention-seconds | 0     | '0'; allowed: 30 to 315360000, or none
            default-message-bytes | 64K       | '64K'; allowed: 1024 to 1048576, or none
            gateway-errors        | yes       | 'yes'; allowed: true or false
            endpoints             | host      | 'host'; allowed: host:port
            endpoints             | host:1/a  | 'host:1/a'; allowed: host:port
            endpoints             | ftp://h:1 | 'ftp://h:1'; allowed: host:port
            push-allowed-networks | 10.0.0.0, home | '10.0.0.0,home'; allowed: addresses and networks such as
            push-proxy            | proxy:3128 | 'proxy:3128'; allowed: http://host:port
            push-proxy            | https://proxy:3128 | allowed: http://host:port
            push-proxy            | http://me:s3cret@proxy | is '***@proxy'; allowed: http://host:port
            push-proxy-bypass-networks | localhost | 'localhost'; allowed: addresses and networks
            https-port            | 8443      | endpoint needs 'key-store' and 'key-store-password'
            """)
    void invalidValueIsRejectedWithKeyName(String key, String value, String message) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> RestSettings.of(Map.of(key, value), LARGE_HEAP))
                .withMessageContaining(message);
    }
}
