/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorummq.rest.push.EndpointGuard.ForbiddenAddressException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.SocketAddressResolver;
import org.junit.jupiter.api.Test;

/** Tests the guard with a stub resolver, so that no DNS lookup or connection is made. */
final class EndpointGuardTest {
    @Test
    void returnsExactlyTheCheckedAddresses() {
        assertThat(resolved("", "8.8.8.8", "2606:4700::1111"))
                .extracting(found -> found.getAddress().getHostAddress())
                .containsExactly("8.8.8.8", "2606:4700:0:0:0:0:0:1111");
    }

    @Test
    void oneForbiddenAddressRejectsHostName() {
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> resolved("", "8.8.8.8", "10.1.2.3"))
                .havingCause()
                .isInstanceOf(ForbiddenAddressException.class)
                .withMessage(
                        "10.1.2.3 is not a public address or belongs to this cluster; to allow it, add it to 'push-allowed-networks' in broker.xml");
    }

    @Test
    void allowedNetworksAreAcceptedInEveryAddressForm() {
        assertThat(resolved("10.1.0.0/16,fd00::/8", "10.1.2.3", "::ffff:10.1.2.3", "64:ff9b::a01:203", "fd00::1"))
                .hasSize(4);
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> resolved("10.1.0.0/16", "10.2.0.1"))
                .withCauseInstanceOf(ForbiddenAddressException.class);
    }

    @Test
    void clusterNodeAddressIsForbiddenUnlessExplicitlyAllowed() {
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> resolved("", "9.9.9.9"))
                .withCauseInstanceOf(ForbiddenAddressException.class);
        assertThat(resolved("9.9.9.9", "9.9.9.9")).hasSize(1);
    }

    @Test
    void unknownHostFailsResolution() {
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(() -> resolved(""))
                .withCauseInstanceOf(UnknownHostException.class);
    }

    private static List<InetSocketAddress> resolved(String allowed, String... addresses) {
        var networks = new IpNetworkSet(
                Stream.of(allowed.split(",")).filter(text -> !text.isEmpty()).toList());
        var guard = new EndpointGuard(
                namesOf(addresses),
                networks,
                address -> address.getHostAddress().equals("9.9.9.9"));
        var connection = new Promise.Completable<List<InetSocketAddress>>();
        guard.resolve("name.example", 80, Map.of(), connection);
        return connection.join();
    }

    private static SocketAddressResolver namesOf(String... addresses) {
        return (host, port, context, promise) -> {
            if (addresses.length == 0) {
                promise.failed(new UnknownHostException(host));
            } else {
                promise.succeeded(Arrays.stream(addresses)
                        .map(address -> new InetSocketAddress(literal(address), port))
                        .toList());
            }
        };
    }

    private static InetAddress literal(String address) {
        try {
            return InetAddress.getByName(address);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(address, e);
        }
    }
}
