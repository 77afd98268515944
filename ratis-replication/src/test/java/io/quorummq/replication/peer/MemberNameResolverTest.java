/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The members' names are IP addresses, so that the system's resolver is never asked. Each test has its own. */
final class MemberNameResolverTest {
    private static final InetAddress MOVED = InetAddress.ofLiteral("127.0.9.9");

    private final CompletableFuture<List<InetAddress>> answer = new CompletableFuture<>();
    private final AtomicInteger lookups = new AtomicInteger();

    private final MemberNameResolver resolver = new MemberNameResolver(new InetAddressResolver() {
        @Override
        public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
            lookups.incrementAndGet();
            var found = answer.join();
            if (found.isEmpty()) {
                throw new UnknownHostException(host);
            }
            return found.stream();
        }

        @Override
        public String lookupByAddress(byte[] address) throws UnknownHostException {
            throw new UnknownHostException();
        }
    });

    @Test
    void hangingLookupIsNotRepeatedAndItsLateAnswerCounts() throws Exception {
        var known = MemberNameResolver.resolveMember("127.0.9.1");

        assertThat(resolve("127.0.9.1")).containsExactly(known);
        assertThat(resolve("127.0.9.1")).containsExactly(known);
        await().untilAsserted(() -> assertThat(lookups).hasValue(1));

        answer.complete(List.of(MOVED));
        await().untilAsserted(() -> assertThat(resolve("127.0.9.1")).containsExactly(MOVED));
    }

    @Test
    void onlyMembersOutliveTheirNames() throws Exception {
        var known = MemberNameResolver.resolveMember("127.0.9.2");
        answer.complete(List.of());

        assertThat(resolve("127.0.9.2")).containsExactly(known);
        assertThatThrownBy(() -> resolve("webhook.example")).isInstanceOf(UnknownHostException.class);

        MemberNameResolver.forget("127.0.9.2");
        assertThatThrownBy(() -> resolve("127.0.9.2")).isInstanceOf(UnknownHostException.class);
    }

    private List<InetAddress> resolve(String host) throws UnknownHostException {
        return resolver.lookupByName(host, LookupPolicy.of(LookupPolicy.IPV4)).toList();
    }
}
