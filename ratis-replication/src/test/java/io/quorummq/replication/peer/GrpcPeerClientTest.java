/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.ErrorKind;
import io.quorummq.replication.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client and server ends of the peer port over real sockets. */
@Tag("timing")
final class GrpcPeerClientTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final UUID cluster = UUID.randomUUID();
    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final NodeAddress node = new NodeAddress("127.0.0.1", FreePort.next());

    private record NamedPeerService(String name, Function<byte[], CompletableFuture<byte[]>> work)
            implements PeerService {
        @Override
        public CompletableFuture<byte[]> call(byte[] request) {
            return work.apply(request);
        }
    }

    @AfterEach
    void closeAll() throws Exception {
        for (var each : open) {
            each.close();
        }
        executor.shutdownNow();
    }

    @Test
    void deliversRequestAndResponseBytes() throws Exception {
        listen(null, new NamedPeerService("echo", CompletableFuture::completedFuture));
        var large = new byte[PeerProtocol.MESSAGE_BYTES_MAX];
        large[large.length - 1] = 7;

        assertThat(calls(null)
                        .call(node, "echo", "hello".getBytes(UTF_8), LIMIT)
                        .get())
                .asString(UTF_8)
                .isEqualTo("hello");
        assertThat(calls(null).call(node, "echo", new byte[0], LIMIT).get()).isEmpty();
        assertThat(calls(null).call(node, "echo", large, LIMIT).get()).isEqualTo(large);
    }

    @Test
    void enforcesMessageSizeLimit() throws Exception {
        listen(
                null,
                new NamedPeerService(
                        "large",
                        request -> CompletableFuture.completedFuture(new byte[PeerProtocol.MESSAGE_BYTES_MAX + 1])));

        assertThatThrownBy(() -> calls(null).call(node, "large", new byte[PeerProtocol.MESSAGE_BYTES_MAX + 1], LIMIT))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() ->
                        calls(null).call(node, "large", new byte[1], LIMIT).get())
                .hasCauseInstanceOf(IOException.class)
                .hasMessageContaining("the maximum is " + PeerProtocol.MESSAGE_BYTES_MAX);
    }

    @Test
    void rejectionKeepsItsKind() throws Exception {
        var rejection = new PeerRejectedException(ErrorKind.TENANT_NOT_SPREAD, "shard 1 currently has no leader");
        var registry = new PeerServiceRegistry(cluster, executor)
                .add(new NamedPeerService("no", request -> CompletableFuture.failedFuture(rejection)));
        opened(new PeerPort(registry, null).listen(node));

        assertRejected("no", ErrorKind.TENANT_NOT_SPREAD);
        assertRejected("missing", ErrorKind.OTHER);
    }

    private void assertRejected(String service, ErrorKind kind) {
        assertThatThrownBy(() ->
                        calls(null).call(node, service, new byte[0], LIMIT).get())
                .cause()
                .isInstanceOfSatisfying(
                        PeerRejectedException.class,
                        rejection -> assertThat(rejection.kind()).isEqualTo(kind));
    }

    @Test
    void rejectionReachesCallerWithReason() throws Exception {
        listen(
                null,
                new NamedPeerService(
                        "no",
                        request ->
                                CompletableFuture.failedFuture(new PeerRejectedException("not now: \u00e4\u6d88\n"))));

        assertThatThrownBy(
                        () -> calls(null).call(node, "no", new byte[0], LIMIT).get())
                .hasCauseInstanceOf(PeerRejectedException.class)
                .hasMessageContaining("not now: \u00e4\u6d88\n");
        assertThatThrownBy(() ->
                        calls(null).call(node, "unknown", new byte[0], LIMIT).get())
                .hasCauseInstanceOf(PeerRejectedException.class)
                .hasMessageContaining("no service 'unknown'");
    }

    @Test
    void serviceFailureIsReportedAsUnknownOutcome() throws Exception {
        listen(null, new NamedPeerService("broken", request -> {
            throw new IllegalStateException("a bug");
        }));

        assertThatThrownBy(() ->
                        calls(null).call(node, "broken", new byte[0], LIMIT).get())
                .hasCauseExactlyInstanceOf(IOException.class)
                .hasMessageContaining("a bug");
    }

    @Test
    void rejectsNodeOfAnotherCluster() throws Exception {
        listen(null, new NamedPeerService("echo", CompletableFuture::completedFuture));
        var other = UUID.randomUUID();
        var stranger = opened(new GrpcPeerClient(other, null, executor));

        assertThatThrownBy(() -> stranger.call(node, "echo", new byte[0], LIMIT).get())
                .hasCauseInstanceOf(PeerRejectedException.class)
                .hasMessageContaining(
                        "this node belongs to cluster " + cluster.toString().substring(0, 8))
                .hasMessageContaining(", the caller to " + ClusterIds.shortForm(other))
                .satisfies(refused -> assertThat(refused.getMessage()).doesNotContain(cluster.toString()));
    }

    @Test
    void callToAnotherMemberIsNotExecutedAndItsConnectionIsReplaced() throws Exception {
        var executed = new AtomicInteger();
        var registry = new PeerServiceRegistry(cluster, executor).add(new NamedPeerService("count", request -> {
            executed.incrementAndGet();
            return CompletableFuture.completedFuture(request);
        }));
        registry.rejectCallsTo("localhost"::equals);
        opened(new PeerPort(registry, null).listen(node));
        var calls = calls(null);
        var other = new NodeAddress("localhost", node.port());

        assertThatThrownBy(() -> calls.call(other, "count", new byte[0], LIMIT).get())
                .hasCauseInstanceOf(NotSentException.class)
                .hasMessageContaining("another node has its IP address");
        // A brief call shares a stream only if a connection is left, and would not report NotSentException then.
        assertThatThrownBy(() ->
                        calls.callBriefly(other, "count", new byte[0], LIMIT).get())
                .hasCauseInstanceOf(NotSentException.class);
        calls.call(node, "count", new byte[0], LIMIT).get();

        assertThat(executed).hasValue(1);
    }

    @Test
    void unreachableNodeFailsAsNotSentAndIsReachedOnceListening() throws Exception {
        var calls = calls(null);
        for (var i = 0; i < 5; i++) {
            assertThatThrownBy(
                            () -> calls.call(node, "echo", new byte[0], LIMIT).get())
                    .hasCauseInstanceOf(NotSentException.class)
                    .hasMessageContaining("refused");
        }

        listen(null, new NamedPeerService("echo", CompletableFuture::completedFuture));

        assertThat(calls.call(node, "echo", new byte[] {1}, LIMIT).get()).containsExactly(1);
    }

    @Test
    void callInterruptedByPeerFailureHasUnknownOutcomeAndIsNotResent() throws Exception {
        var arrived = new AtomicInteger();
        var port = listen(null, new NamedPeerService("slow", request -> {
            arrived.incrementAndGet();
            return new CompletableFuture<>();
        }));
        var answer = calls(null).call(node, "slow", new byte[0], LIMIT);
        await().until(() -> arrived.get() == 1);

        port.close();

        assertThatThrownBy(answer::get).hasCauseExactlyInstanceOf(IOException.class);
        listen(null, new NamedPeerService("slow", request -> CompletableFuture.completedFuture(request)));
        assertThat(arrived).hasValue(1);
    }

    @Test
    void timeoutEndsCallOnBothSides() throws Exception {
        var pending = new CompletableFuture<byte[]>();
        listen(null, new NamedPeerService("slow", request -> pending));

        assertThatThrownBy(() -> calls(null)
                        .call(node, "slow", new byte[0], Duration.ofMillis(1_500))
                        .get())
                .hasCauseInstanceOf(TimeoutException.class)
                .hasMessageContaining("did not respond in time");
        await().until(pending::isCancelled);
    }

    @Test
    void cancellationReachesService() throws Exception {
        var pending = new CompletableFuture<byte[]>();
        var arrived = new CompletableFuture<Void>();
        listen(null, new NamedPeerService("slow", request -> {
            arrived.complete(null);
            return pending;
        }));
        var answer = calls(null).call(node, "slow", new byte[0], LIMIT);
        arrived.get();

        answer.cancel(false);

        await().until(pending::isCancelled);
    }

    @Test
    void nodesWithSameCaCommunicateOverTls() throws Exception {
        var authority = new PeerTestCertificateAuthority();
        listen(
                authority.filesIn(directory.resolve("n1")),
                new NamedPeerService("echo", CompletableFuture::completedFuture));

        var calls = calls(authority.filesIn(directory.resolve("n2")));

        assertThat(calls.call(node, "echo", new byte[] {1}, LIMIT).get()).containsExactly(1);
    }

    @Test
    void rejectsClientWithoutValidCertificate() throws Exception {
        var authority = new PeerTestCertificateAuthority();
        var served = new AtomicInteger();
        listen(authority.filesIn(directory.resolve("n1")), new NamedPeerService("count", request -> {
            served.incrementAndGet();
            return CompletableFuture.completedFuture(request);
        }));
        var expired =
                authority.filesIn(directory.resolve("expired"), Instant.now().minusSeconds(60));
        var foreign = new PeerTestCertificateAuthority().filesIn(directory.resolve("foreign"));

        for (var tls : List.of(expired, foreign)) {
            assertNotSent(calls(tls));
        }
        assertThatThrownBy(() ->
                        calls(null).call(node, "count", new byte[0], LIMIT).get())
                .hasCauseInstanceOf(NotSentException.class)
                .hasMessageContaining("that node may require TLS");
        assertThat(served).hasValue(0);
    }

    @Test
    void rejectsServerWithoutValidCertificate() throws Exception {
        var authority = new PeerTestCertificateAuthority();
        listen(
                authority.filesIn(directory.resolve("n1"), Instant.now().minusSeconds(60)),
                new NamedPeerService("echo", CompletableFuture::completedFuture));

        var calls = calls(authority.filesIn(directory.resolve("n2")));

        assertThatThrownBy(() -> calls.call(node, "echo", new byte[0], LIMIT).get())
                .hasCauseInstanceOf(NotSentException.class)
                .hasMessageContaining("NotAfter");
    }

    @Test
    void renewedTlsFilesApplyWithoutRestart() throws Exception {
        var authority = new PeerTestCertificateAuthority();
        var past = Instant.now().minusSeconds(60);
        listen(
                authority.filesIn(directory.resolve("n1"), past),
                new NamedPeerService("echo", CompletableFuture::completedFuture));
        var calls = calls(authority.filesIn(directory.resolve("n2"), past));
        assertNotSent(calls);

        var renewed = authority.filesIn(directory.resolve("n1"));
        authority.filesIn(directory.resolve("n2"));

        await().ignoreExceptions()
                .until(() -> calls.call(node, "echo", new byte[] {1}, LIMIT).get().length == 1);
        assertThat(renewed.validUntil()).isAfter(Instant.now());
    }

    @Test
    void mismatchedTlsFilesLeavePreviousOnesInEffect() throws Exception {
        var authority = new PeerTestCertificateAuthority();
        var n1 = authority.filesIn(directory.resolve("n1"));
        var ticks = new AtomicLong();
        var tls = new TlsIdentityReloader(
                n1, () -> ticks.addAndGet(Duration.ofSeconds(2).toNanos()));
        var before = tls.current().certificate();
        var other = authority.filesIn(directory.resolve("other"));

        Files.copy(
                other.directory().resolve(TlsFiles.KEY),
                n1.directory().resolve(TlsFiles.KEY),
                StandardCopyOption.REPLACE_EXISTING);
        assertThat(tls.current().certificate()).isEqualTo(before);
        Files.copy(
                other.directory().resolve(TlsFiles.CERTIFICATE),
                n1.directory().resolve(TlsFiles.CERTIFICATE),
                StandardCopyOption.REPLACE_EXISTING);

        assertThat(tls.current().certificate()).isEqualTo(other.read().certificate());
    }

    @Test
    void errorNamesMissingTlsFile() throws Exception {
        assertThat(TlsFiles.in(directory)).isEmpty();
        new PeerTestCertificateAuthority().filesIn(directory);
        Files.delete(directory.resolve(TlsFiles.KEY));

        assertThatThrownBy(() -> TlsFiles.in(directory))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(directory.resolve(TlsFiles.KEY) + " is missing");
    }

    private void assertNotSent(GrpcPeerClient calls) {
        assertThatThrownBy(() -> calls.call(node, "count", new byte[0], LIMIT).get())
                .hasCauseInstanceOf(NotSentException.class);
    }

    private StandalonePort listen(@Nullable TlsFiles tls, PeerService service) throws IOException {
        return opened(new PeerPort(new PeerServiceRegistry(cluster, executor).add(service), tls).listen(node));
    }

    private GrpcPeerClient calls(@Nullable TlsFiles tls) {
        return opened(new GrpcPeerClient(cluster, tls, executor));
    }

    private <T extends AutoCloseable> T opened(T closeable) {
        open.add(closeable);
        return closeable;
    }
}
