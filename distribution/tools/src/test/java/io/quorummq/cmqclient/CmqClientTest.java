/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorummq.core.credential.Credential;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class CmqClientTest {
    private static final Instant NOON = Instant.parse("2026-11-24T12:00:00Z");
    private static final String OK =
            "{\"code\":0,\"message\":\"\",\"codeDesc\":\"Success\",\"requestId\":\"17\",\"clientRequestId\":0";

    @Test
    void sendIsSignedWithCommonParametersAndReturnsMessageId() {
        try (var server = FakeCmqServer.answering(OK + ",\"msgId\":\"42\"}");
                var client = client(server)) {
            var msgId = client.sendMessage("orders", "a b&c=d+ü€😀\n%", Duration.ofSeconds(7))
                    .join();

            assertThat(msgId).isEqualTo("42");
            assertThat(server.lastCall())
                    .containsEntry("Action", "SendMessage")
                    .containsEntry("queueName", "orders")
                    .containsEntry("msgBody", "a b&c=d+ü€😀\n%")
                    .containsEntry("delaySeconds", "7")
                    .containsEntry("SecretId", FakeCmqServer.CREDENTIAL.secretId())
                    .containsEntry("SignatureMethod", "HmacSHA256")
                    .containsEntry("Timestamp", Long.toString(NOON.getEpochSecond()));
        }
    }

    @Test
    void eachCallUsesDistinctNonce() {
        try (var server = FakeCmqServer.answering(OK + "}");
                var client = client(server)) {
            client.clearQueue("q").join();
            client.clearQueue("q").join();

            assertThat(server.calls()).extracting(call -> call.get("Nonce")).doesNotHaveDuplicates();
        }
    }

    @Test
    void batchNumbersBodiesFromOneAndReturnsIdsInOrder() {
        try (var server = FakeCmqServer.answering(OK + ",\"msgList\":[{\"msgId\":\"1\"},{\"msgId\":\"2\"}]}");
                var client = client(server)) {
            var bodies = List.of("b1", "b2", "b3", "b4", "b5", "b6", "b7", "b8", "b9", "b10");

            assertThat(client.batchSendMessage("q", bodies, Duration.ZERO).join())
                    .containsExactly("1", "2");
            assertThat(server.lastCall())
                    .containsEntry("msgBody.1", "b1")
                    .containsEntry("msgBody.10", "b10")
                    .doesNotContainKey("delaySeconds");
        }
    }

    @Test
    void parsesAllFieldsOfReceivedMessage() {
        var message =
                ",\"msgBody\":\"hi \\\"you\\\"\",\"msgId\":\"5\",\"receiptHandle\":\"99\",\"enqueueTime\":1795521600,"
                        + "\"firstDequeueTime\":1795521601,\"nextVisibleTime\":1795521631,\"dequeueCount\":2}";
        try (var server = FakeCmqServer.answering(OK + message);
                var client = client(server)) {
            var received = client.receiveMessage("q", Duration.ofSeconds(3)).join();

            assertThat(received)
                    .contains(new ReceivedMessage(
                            "5", "99", "hi \"you\"", NOON, NOON.plusSeconds(1), NOON.plusSeconds(31), 2));
            assertThat(server.lastCall()).containsEntry("pollingWaitSeconds", "3");
        }
    }

    @Test
    void noMessageResponseYieldsEmptyResult() {
        try (var server = FakeCmqServer.answering(
                        "{\"code\":7000,\"message\":\"(10200)no message\",\"requestId\":\"1\"}");
                var client = client(server)) {
            assertThat(client.receiveMessage("q", Duration.ZERO).join()).isEmpty();
            assertThat(client.batchReceiveMessage("q", 16, Duration.ZERO).join())
                    .isEmpty();
        }
    }

    @Test
    void batchDeleteReturnsFailedHandles() {
        var partial = "{\"code\":6010,\"message\":\"(10150)delete message partially"
                + " failed\",\"requestId\":\"1\",\"errorList\":[{\"code\":4430,\"message\":\"(10260)receipt handle is"
                + " invalid\",\"receiptHandle\":\"8\"}]}";
        try (var server = FakeCmqServer.answering(partial);
                var client = client(server)) {
            assertThat(client.batchDeleteMessage("q", List.of("7", "8")).join())
                    .containsExactly(new DeleteFailure(4430, "(10260)receipt handle is invalid", "8"));
        }
    }

    @Test
    void errorResponseHasCodeModuleCodeTextAndRequestId() {
        var refused = "{\"code\":4440,\"message\":\"(10100)queue is not existed, or deleted\",\"requestId\":\"77\"}";
        try (var server = FakeCmqServer.answering(refused);
                var client = client(server)) {
            var refusal = refusal(client.deleteQueue("gone"));

            assertThat(refusal.code()).isEqualTo(4440);
            assertThat(refusal.moduleCode()).isEqualTo(10100);
            assertThat(refusal.requestId()).isEqualTo("77");
            assertThat(refusal).hasMessageContaining("DeleteQueue").hasMessageContaining("queue is not existed");
        }
    }

    @Test
    void fakeServerRejectsWrongKey() {
        try (var server = FakeCmqServer.answering(OK + "}");
                var client = new CmqClient(
                        server.endpoint(),
                        new Credential("AKIDtest0123456789", "anotherKey"),
                        CmqClientSettings.DEFAULT,
                        InstantSource.fixed(NOON),
                        new Random(1))) {
            assertThat(refusal(client.clearQueue("q")).code()).isEqualTo(4100);
        }
    }

    @Test
    void listingContainsPageAndTotalCount() {
        try (var server = FakeCmqServer.answering(
                        OK + ",\"totalCount\":2,\"queueList\":[{\"queueId\":\"queue-1\",\"queueName\":\"a\"}]}");
                var client = client(server)) {
            assertThat(client.listQueue("a", 0, 1).join())
                    .isEqualTo(new QueueListing(2, List.of(new QueueEntry("queue-1", "a"))));
            assertThat(server.lastCall())
                    .containsEntry("searchWord", "a")
                    .containsEntry("offset", "0")
                    .containsEntry("limit", "1");
        }
    }

    @Test
    void queueAttributesKeepAllResponseMembers() {
        try (var server = FakeCmqServer.answering(
                        OK
                                + ",\"activeMsgNum\":3,\"inactiveMsgNum\":2,\"delayMsgNum\":1,\"deadLetterPolicy\":\"{}\",\"tags\":[]}");
                var client = client(server)) {
            var queue = client.queueAttributes("q").join();

            assertThat(List.of(queue.activeMessages(), queue.inactiveMessages(), queue.delayedMessages()))
                    .containsExactly(3L, 2L, 1L);
            assertThat(queue.members()).containsEntry("deadLetterPolicy", "{}").containsEntry("tags", List.of());
        }
    }

    @Test
    void createQueueSendsGivenAttributes() {
        try (var server = FakeCmqServer.answering(OK + ",\"queueId\":\"queue-abcdefgh\"}");
                var client = client(server)) {
            assertThat(client.createQueue("q", Map.of("visibilityTimeout", "5")).join())
                    .isEqualTo("queue-abcdefgh");
            assertThat(server.lastCall()).containsEntry("visibilityTimeout", "5");
        }
    }

    @Test
    void longPollMayExceedOrdinaryResponseTimeout() {
        var never = new CompletableFuture<String>();
        var quick = new CmqClientSettings(4, 4, Duration.ofMillis(200), 4);
        try (var server = new FakeCmqServer(call -> never.completeOnTimeout(
                                "{\"code\":7000,\"message\":\"(10200)no message\",\"requestId\":\"1\"}",
                                900,
                                TimeUnit.MILLISECONDS)
                        .join());
                var client = client(server.endpoint(), quick)) {
            assertThat(client.receiveMessage("q", Duration.ofSeconds(2)).join()).isEmpty();
        }
    }

    @Test
    void sendUsesOrdinaryTimeoutRatherThanLongPollTimeout() {
        var never = new CompletableFuture<String>();
        var quick = new CmqClientSettings(4, 4, Duration.ofMillis(200), 4);
        try (var server = new FakeCmqServer(call -> never.join());
                var client = client(server.endpoint(), quick)) {
            // With the long-poll timeout, the test's own timeout would expire first.
            assertThat(failure(client.sendMessage("q", "a", Duration.ZERO))).isInstanceOf(CmqTransportException.class);

            never.complete(OK + "}");
        }
    }

    @Test
    void blockingClientDoesNotResendAfterConnectionFailure() throws Exception {
        try (var server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
                var client = CmqClient.blocking(
                        URI.create("http://127.0.0.1:" + server.getLocalPort()),
                        FakeCmqServer.CREDENTIAL,
                        InstantSource.fixed(NOON),
                        new Random(1))) {
            var sent = CompletableFuture.supplyAsync(
                    () -> client.sendMessage("q", "a", Duration.ZERO).join());
            try (var first = server.accept()) {
                first.shutdownOutput();
                assertThat(failure(sent)).isInstanceOf(CmqTransportException.class);
            }

            server.setSoTimeout(1);
            assertThatThrownBy(server::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void reportsUnreachableEndpoint() throws IOException {
        int port;
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        var endpoint = URI.create("http://127.0.0.1:" + port);
        try (var client = client(endpoint, CmqClientSettings.DEFAULT)) {
            assertThat(failure(client.clearQueue("q")))
                    .isInstanceOf(CmqTransportException.class)
                    .hasMessageContaining("ClearQueue to " + endpoint);
        }
    }

    @Test
    void nonCmqResponseIsTransportFailure() {
        try (var server = FakeCmqServer.answering("<html>");
                var client = client(server)) {
            assertThat(failure(client.clearQueue("q")))
                    .isInstanceOf(CmqTransportException.class)
                    .hasMessageContaining("not a CMQ response");

            server.setHttpStatus(413);

            assertThat(failure(client.clearQueue("q")))
                    .isInstanceOf(CmqTransportException.class)
                    .hasMessageContaining("HTTP status 413");
        }
    }

    @Test
    void callsBeyondLimitFailImmediately() {
        var hold = new CompletableFuture<String>();
        try (var server = new FakeCmqServer(call -> hold.join());
                var client = client(server.endpoint(), new CmqClientSettings(1, 1, Duration.ofSeconds(20), 4))) {
            var firstToEnd =
                    CompletableFuture.anyOf(client.clearQueue("q"), client.clearQueue("q"), client.clearQueue("q"));

            assertThat(failure(firstToEnd)).isInstanceOf(CmqTransportException.class);

            hold.complete(OK + "}");
        }
    }

    @Test
    void rejectsUnsupportedSchemeAndStatesAllowedFormat() {
        assertThatThrownBy(() -> client(URI.create("tcp://127.0.0.1:61616"), CmqClientSettings.DEFAULT))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("endpoint=tcp://127.0.0.1:61616")
                .hasMessageContaining("http://HOST[:PORT]");
    }

    private static CmqClient client(FakeCmqServer server) {
        return client(server.endpoint(), CmqClientSettings.DEFAULT);
    }

    private static CmqClient client(URI endpoint, CmqClientSettings settings) {
        return new CmqClient(endpoint, FakeCmqServer.CREDENTIAL, settings, InstantSource.fixed(NOON), new Random(1));
    }

    private static CmqErrorResponseException refusal(CompletableFuture<?> call) {
        assertThat(failure(call)).isInstanceOf(CmqErrorResponseException.class);
        return (CmqErrorResponseException) failure(call);
    }

    private static Throwable failure(CompletableFuture<?> call) {
        var failure = catchThrowableOfType(CompletionException.class, call::join);
        assertThat(failure).isNotNull();
        return Objects.requireNonNull(failure.getCause());
    }
}
