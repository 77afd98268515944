/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests that every HTTP API takes the trace context of a message from the headers of its request. */
final class TraceContextTest {
    private static final String PARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    @AutoClose
    private final CmqFixture fixture = new CmqFixture();

    private final CmqCaller cmq = fixture.caller();

    @Test
    void validHeadersAreStoredAndInvalidOnesIgnored() throws Exception {
        cmq.call("CreateQueue", "queueName", "orders");
        var form = CmqCaller.encode(
                cmq.signed("POST", "/v2/index.php", "SendMessage", "queueName", "orders", "msgBody", "x"));
        var v2 = HttpRequest.newBuilder(cmq.request("/v2/index.php", form), (name, value) -> true);
        var json = "{\"QueueName\":\"orders\",\"MsgContent\":\"x\"}";
        var v3 = cmq.signedV3("SendCmqMsg", "2020-02-17", 0, json).POST(HttpRequest.BodyPublishers.ofString(json));
        var login = CmqFixture.CREDENTIAL.secretId() + ":" + CmqFixture.CREDENTIAL.secretKey();
        var rest = HttpRequest.newBuilder(cmq.request("/api/v1/queues/orders/messages", "x"), (name, value) -> true)
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));

        for (var request : List.of(v2, v3, rest)) {
            assertThat(sendAndReceive(request, PARENT))
                    .containsEntry("traceparent", PARENT)
                    .containsEntry("tracestate", "a=1,b=2");
            assertThat(sendAndReceive(request, "invalid"))
                    .containsEntry("msgBody", "x")
                    .doesNotContainKeys("traceparent", "tracestate");
        }
    }

    private Map<String, Object> sendAndReceive(HttpRequest.Builder request, String parent) {
        cmq.send(request.copy()
                .headers("Traceparent", parent, "tracestate", "a=1", "tracestate", "b=2")
                .build());
        return cmq.call("ReceiveMessage", "queueName", "orders");
    }
}
