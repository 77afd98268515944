/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.FreePort;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests brief calls, which share a stream, over real sockets. */
final class CallStreamTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final UUID cluster = UUID.randomUUID();
    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final NodeAddress node = new NodeAddress("127.0.0.1", FreePort.next());
    private final GrpcPeerClient client = new GrpcPeerClient(cluster, null, executor);
    private final PeerClient calls = client;
    private final AtomicInteger streamed = new AtomicInteger();
    private final CompletableFuture<byte[]> slowResponse = new CompletableFuture<>();
    private StandalonePort port;

    @BeforeEach
    void listen() throws IOException {
        var services = new PeerServiceRegistry(cluster, executor, call -> {
            streamed.incrementAndGet();
            executor.execute(call);
        });
        port = new PeerPort(services.add(new ScriptedService()), null).listen(node);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        port.close();
        executor.shutdownNow();
    }

    @Test
    void responsesReachTheirCallersInAnyOrder() {
        awaitStream();

        var slow = call(calls, "slow");
        assertThat(call(calls, "quick").join()).asString(UTF_8).isEqualTo("quick");
        assertThat(slow).isNotDone();
        slowResponse.complete("late".getBytes(UTF_8));

        assertThat(slow.join()).asString(UTF_8).isEqualTo("late");
    }

    @Test
    void rejectionAndFailureAreDistinguishedAndLeaveTheStreamOpen() {
        awaitStream();
        var before = streamed.get();

        assertThatThrownBy(call(calls, "reject")::get)
                .hasCauseInstanceOf(PeerRejectedException.class)
                .hasMessageContaining("not now");
        assertThatThrownBy(call(calls, "fail")::get)
                .hasCauseExactlyInstanceOf(IOException.class)
                .hasMessageContaining("a bug");
        call(calls, "quick").join();

        assertThat(streamed).hasValue(before + 3);
    }

    @Test
    void lostNodeLeavesOpenCallsUnknownAndLaterCallsUnsent() throws IOException {
        awaitStream();
        var open = call(calls, "slow");

        port.close();

        assertThatThrownBy(open::get).hasCauseExactlyInstanceOf(IOException.class);
        await().untilAsserted(
                        () -> assertThatThrownBy(call(calls, "quick")::get).hasCauseInstanceOf(NotSentException.class));
        listen();
        awaitStream();
    }

    @Test
    void nodeOfAnotherClusterIsRejectedOnAStreamToo() {
        try (var stranger = new GrpcPeerClient(UUID.randomUUID(), null, executor)) {
            await().until(() -> {
                assertThatThrownBy(call(stranger, "quick")::get)
                        .hasCauseInstanceOf(PeerRejectedException.class)
                        .hasMessageContaining("this node belongs to cluster");
                return streamed.get() > 0;
            });
        }
    }

    private void awaitStream() {
        var before = streamed.get();
        await().ignoreExceptions().until(() -> call(calls, "quick").join().length > 0 && streamed.get() > before);
    }

    private CompletableFuture<byte[]> call(PeerClient through, String request) {
        return through.callBriefly(node, "scripted", request.getBytes(UTF_8), LIMIT);
    }

    private final class ScriptedService implements PeerService {
        @Override
        public String name() {
            return "scripted";
        }

        @Override
        public CompletableFuture<byte[]> call(byte[] request) {
            return switch (new String(request, UTF_8)) {
                case "slow" -> slowResponse;
                case "reject" -> CompletableFuture.failedFuture(new PeerRejectedException("not now"));
                case "fail" -> throw new IllegalStateException("a bug");
                default -> CompletableFuture.completedFuture(request);
            };
        }
    }
}
