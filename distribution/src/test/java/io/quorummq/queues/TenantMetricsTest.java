/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.queues.SharedTenantNode.User;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the metrics of a tenant and its queues are visible only to that tenant and to operators. */
@Tag("slow")
final class TenantMetricsTest {
    private static final String ADMIN_PLUGIN = "io.quorummq.admin.AdminPlugin\">";

    @Test
    void tenantSeesOwnMetricsAndOperatorSeesAll(@TempDir Path directory) throws Exception {
        try (var shared = new SharedTenantNode(directory, xml -> xml)) {
            var first = shared.tenant("maxQueues=7");
            var second = shared.tenant("");
            var operator = shared.user("default", "");
            for (var user : List.of(first, second, operator)) {
                user.call("CreateQueue queueName=orders");
                user.call("DeclareQueue queueName=eu.sales");
                user.call("SendMessage queueName=orders msgBody=x");
            }

            assertThat(get(shared, "/metrics/private", basic(first)).body())
                    .contains(
                            visible(first.address("orders")),
                            "quorummq_other_queue_messages{address=\"" + first.address("eu.sales"),
                            "quorummq_tenant_used{resource=\"queues\",tenant=\"" + first.tenant + "\"} 2",
                            "quorummq_tenant_limit{resource=\"queues\",tenant=\"" + first.tenant + "\"} 7",
                            "quorummq_queues 4")
                    .doesNotContain(named(second), visible("orders"), "\"eu.sales", "default", "quorummq_cmq", "jvm_");
            assertThat(get(shared, "/metrics", "").body())
                    .contains(visible("orders"), "address=\"eu.sales\"", "quorummq_raft_term")
                    .doesNotContain(named(first), named(second));
            assertThat(anonymousMetricsAt(shared, "broker.example"))
                    .contains("quorummq_raft_term")
                    .doesNotContain("orders", "eu.sales", "queue=", "tenant=", named(first), operator.id);
            assertThat(get(shared, "/metrics/private", basic(operator)).body())
                    .contains(visible("orders"), "quorummq_raft_term")
                    .contains(visible(first.address("orders")), visible(second.address("orders")));
        }
    }

    @Test
    void metricsRequireLoginWhenPublicMetricsAreDisabled(@TempDir Path directory) throws Exception {
        try (var shared = new SharedTenantNode(
                directory,
                xml -> xml.replace(ADMIN_PLUGIN, ADMIN_PLUGIN + "<property key='public-metrics' value='false'/>"))) {
            var user = shared.tenant("");

            var closed = get(shared, "/metrics", "");
            assertThat(closed.statusCode()).isEqualTo(403);
            assertThat(closed.body()).contains("/metrics/private");
            for (var wrong : List.of("", "Basic", "Basic ?", "Bearer x", basic(user.id), basic(user.id + ":guess"))) {
                var refused = get(shared, "/metrics/private", wrong);
                assertThat(refused.statusCode()).as(wrong).isEqualTo(401);
                assertThat(refused.headers().firstValue("WWW-Authenticate")).isPresent();
            }
            assertThat(get(shared, "/metrics/private", basic(user)).body()).contains(named(user));
            assertThat(get(shared, "/health/ready", "").statusCode()).isEqualTo(200);
        }
    }

    /** Asks as a proxy on the node's machine does for another machine. */
    private static String anonymousMetricsAt(SharedTenantNode shared, String host) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), shared.node.port(Port.ADMIN))) {
            socket.getOutputStream().write(("GET /metrics HTTP/1.0\r\nHost: " + host + "\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static String visible(String queue) {
        return "quorummq_queue_messages{queue=\"" + queue + "\",state=\"visible\"} 1";
    }

    private static String named(User user) {
        return "=\"" + user.tenant;
    }

    private static String basic(User user) {
        return basic(user.id + ":" + SharedTenantNode.KEY);
    }

    private static String basic(String login) {
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    private static HttpResponse<String> get(SharedTenantNode shared, String path, String authorization)
            throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + shared.node.port(Port.ADMIN) + path));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
