/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cluster.PeerConnector;
import io.quorummq.config.Port;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HashedKey;
import io.quorummq.queues.TestNode;
import io.quorummq.system.TestKeyStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests authentication and access control of the web console on a complete node. */
@Tag("slow")
final class ConsoleTest {
    private static final String KEY = "keyForTests";
    private static final String SETTINGS = """
        <security-settings>
          <security-setting match="orders"><permission type="browse" roles="support"/></security-setting>
        </security-settings>
        <diverts>
          <divert name="copy">
            <address>audited</address><forwarding-address>DLQ</forwarding-address><filter string="amount > 9"/>
          </divert>
        </diverts>
        <address-settings>""";

    private static TestNode node;
    private static Path keyStore;
    private static ConsoleClient stranger;
    private ConsoleClient admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        keyStore = TestKeyStore.create(directory, KEY);
        node = new TestNode(
                directory,
                xml -> xml.replace("<address-settings>", SETTINGS)
                        .replace("${quorummq.admin.https.port:}", "0")
                        .replace("${quorummq.admin.key.store:}", keyStore.toString())
                        .replace("${quorummq.admin.key.store.password:}", KEY));
        stranger = ConsoleClient.of(host());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void logIn() throws Exception {
        admin = stranger.loggedIn(TestNode.CREDENTIAL);
    }

    @Test
    void servesPageWithoutLoginAndWithStrictContentSecurityPolicy() throws Exception {
        for (var file : List.of("", "app.js", "lib/preact.js", "lib/uplot.js", "lib/uplot.css")) {
            var answer = stranger.get("/console/" + file);
            assertThat(answer.statusCode()).as(file).isEqualTo(200);
            assertThat(header(answer, "Content-Security-Policy"))
                    .contains("default-src 'none'", "frame-ancestors 'none'")
                    .doesNotContain("unsafe");
        }
        for (var other : List.of("parts", "none.js", "../log4j2-test.xml", "%2e%2e/log4j2-test.xml")) {
            assertThat(stranger.get("/console/" + other).statusCode()).as(other).isIn(400, 404);
        }
        assertThat(header(stranger.send(stranger.request("/").header("Accept", "text/html,*/*")), "Location"))
                .endsWith("/console/");
        assertThat(stranger.get("/").statusCode()).isEqualTo(404);
    }

    @Test
    void apiCallsRequireActiveSession() throws Exception {
        var other = stranger.loggedIn(TestNode.CREDENTIAL);
        var guessed = new ConsoleClient(
                admin.http(), admin.origin(), admin.cookie().replaceFirst("=.*", "=" + "0".repeat(64)));

        assertThat(admin.status("LogOut")).isEqualTo(200);

        for (var call : List.of("DescribeCluster", "DescribeUsers", "DescribeQueues")) {
            assertThat(List.of(stranger.status(call), guessed.status(call), admin.status(call), other.status(call)))
                    .containsExactly(401, 401, 401, 200);
        }
    }

    @Test
    void sessionSurvivesRestartUntilItExpires() throws Exception {
        node.restartAfter(Duration.ofHours(7));
        assertThat(admin.status("DescribeSession")).isEqualTo(200);

        node.restartAfter(Duration.ofHours(1));
        assertThat(admin.status("DescribeSession")).isEqualTo(401);

        var onlyOne = stranger.loggedIn(TestNode.CREDENTIAL);
        assertThat(List.of(onlyOne.status("LogOut"), onlyOne.status("DescribeSession")))
                .containsExactly(200, 401);
        assertThat(stranger.loggedIn(TestNode.CREDENTIAL).status("LogOut")).isEqualTo(200);
    }

    @Test
    void sessionEndsWhenKeyOrCredentialIsRemoved() throws Exception {
        var byOlder = stranger.loggedIn(add("rotating", KEY));
        command(new CredentialChange(null, false, "newer").call("rotating"));
        var byNewer = stranger.loggedIn(new Credential("rotating", "newer"));
        assertThat(byOlder.status("DescribeSession")).isEqualTo(200);

        command(new CredentialChange(null, true, null).call("rotating"));
        assertThat(byOlder.status("DescribeSession")).isEqualTo(401);
        assertThat(byNewer.status("DescribeSession")).isEqualTo(200);

        admin.call("RemoveUser", Map.of("user", "rotating"));
        assertThat(byNewer.status("DescribeSession")).isEqualTo(401);
    }

    @Test
    void hashedKeyAcceptsPasswordButNotHash() throws Exception {
        var hash = add("hashed", HashedKey.hashPassword("pass word", new SecureRandom()))
                .secretKey();

        assertThat(stranger.logIn("hashed", "pass word").statusCode()).isEqualTo(200);
        assertThat(stranger.logIn("hashed", hash).statusCode()).isEqualTo(401);
        assertThat(stranger.logIn("hashed", "").body())
                .isEqualTo(stranger.logIn("nobody", "").body());
    }

    @Test
    void throttlesFailedLogins() {
        add("forgetful", KEY);

        await().atMost(Duration.ofMinutes(1))
                .until(() -> stranger.logIn("forgetful", "wrong").statusCode() == 429
                        && stranger.logIn("forgetful", KEY).statusCode() == 429);
    }

    @Test
    void guessesDoNotLockOutAKeyThatHasJustLoggedIn() throws Exception {
        stranger.loggedIn(add("regular", KEY));

        await().atMost(Duration.ofMinutes(1))
                .until(() -> stranger.logIn("regular", "wrong").statusCode() == 429);

        assertThat(stranger.logIn("regular", KEY).statusCode()).isLessThan(300);
    }

    @Test
    void callsUseCurrentPermissionsOfLoggedInUser() throws Exception {
        var user = stranger.loggedIn(add("limited", KEY));
        var create = Map.of("queueName", "made", "SecretId", TestNode.CREDENTIAL.secretId());
        var promote = Map.of("user", "limited", "roles", Credential.ADMINISTRATOR);

        assertThat(user.call("CreateQueue", create).body()).contains("(10461)");
        assertThat(user.call("SetRoles", promote).statusCode()).isEqualTo(403);
        assertThat(List.of(user.status("DescribeUsers"), user.status("AddUser"), user.status("RemoveUser")))
                .containsOnly(403);

        admin.call("SetRoles", promote);
        assertThat(user.call("CreateQueue", create).body()).contains("queueId");
        assertThat(user.status("ReceiveMessage")).isEqualTo(404);
    }

    @Test
    void addressSettingsHistoryAndSubscriptionsFollowPermissions() throws Exception {
        var user = stranger.loggedIn(add("curious", KEY));
        var address = Map.of("address", "audited");
        admin.call("CreateQueue", Map.of("queueName", "copies"));
        admin.call("CreateTopic", Map.of("topicName", "private"));
        var subscription =
                Map.of("topicName", "private", "subscriptionName", "inner", "protocol", "queue", "endpoint", "copies");
        admin.call("Subscribe", subscription);

        assertThat(admin.call("DescribeAddressSettings", address).body())
                .contains(
                        "{\"name\":\"dead-letter-address\",\"value\":\"DLQ\",\"isDefault\":0}",
                        "{\"name\":\"copy\",\"forwardingAddress\":\"DLQ\",\"filter\":\"amount > 9\"");
        assertThat(admin.call("DescribeAddressSettings", Map.of("address", "private"))
                        .body())
                .contains("\"divertList\":[]");
        assertThat(admin.call("DescribeSubscriptions", Map.of()).body()).contains("inner");
        assertThat(user.call("DescribeSubscriptions", Map.of()).body()).contains("\"totalCount\":0");
        assertThat(List.of(
                        user.call("DescribeAddressSettings", address),
                        user.call("DescribeHistory", Map.of("queueName", "copies")),
                        user.call("DescribeSubscriptions", Map.of("topicName", "private")),
                        user.call("RetrySubscription", subscription),
                        user.call("CreateTenant", Map.of("tenantName", "own"))))
                .allSatisfy(response -> assertThat(response.body()).contains("(10461)"));
    }

    @Test
    void administratorCannotSeeKeysOrLockThemselvesOut() throws Exception {
        var self = Map.of("user", TestNode.CREDENTIAL.secretId(), "roles", "support");

        assertThat(admin.call("SetRoles", self).statusCode()).isEqualTo(409);
        assertThat(admin.call("RemoveUser", self).statusCode()).isEqualTo(409);
        assertThat(admin.call("DescribeUsers", Map.of()).body())
                .contains(TestNode.CREDENTIAL.secretId())
                .doesNotContain(TestNode.CREDENTIAL.secretKey());
    }

    @Test
    void concurrentlyAddedUsersAreAllStored() throws Exception {
        var names = IntStream.range(0, 10).mapToObj(n -> "together" + n).toList();

        names.stream()
                .map(name -> admin.post("AddUser", Map.of("user", name, "roles", "shop"))
                        .header("Origin", admin.origin()))
                .map(request -> admin.http().sendAsync(request.build(), HttpResponse.BodyHandlers.discarding()))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(admin.call("DescribeUsers", Map.of()).body()).contains(names);
    }

    @Test
    void rejectsCrossOriginRequestsEvenWithCookie() throws Exception {
        for (var call : List.of("LogIn", "LogOut")) {
            for (var origin : List.of("https://other.example", "http://127.0.0.1:1", "null")) {
                assertThat(admin.send(admin.post(call, Map.of()).header("Origin", origin))
                                .statusCode())
                        .isEqualTo(403);
            }
            assertThat(admin.send(admin.post(call, Map.of())).statusCode()).isEqualTo(403);
            assertThat(admin.get("/console/api/" + call).statusCode()).isEqualTo(405);
        }
        assertThat(admin.status("DescribeSession")).isEqualTo(200);
    }

    @Test
    void rejectsNonLoopbackHostButStillServesHealth() throws Exception {
        var rest = " HTTP/1.1\r\nHost: other.example\r\n";

        assertThat(responseTo("GET /console/" + rest))
                .startsWith("HTTP/1.1 403")
                .contains("'https-port'");
        assertThat(responseTo("GET https://other.example/console/" + rest)).startsWith("HTTP/1.1 403");
        assertThat(responseTo("GET /health/live" + rest)).startsWith("HTTP/1.1 200");
    }

    @Test
    void setsSecureCookieOverTls() throws Exception {
        var status = JsonCodec.parse(admin.call("DescribeCluster", Map.of()).body(), ClusterStatus.class);
        var url = status.shards().get(0).replicas().get(0).machine().console();
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(KeyStore.getInstance(keyStore.toFile(), KEY.toCharArray()));
        var tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        var secure = new ConsoleClient(
                HttpClient.newBuilder().sslContext(tls).build(), url.replace("/console/", ""), stranger.cookie());

        var login = secure.logIn(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey());

        assertThat(header(login, "Set-Cookie")).contains("Secure", "HttpOnly", "SameSite=Strict");
        assertThat(secure.loggedIn(TestNode.CREDENTIAL).status("DescribeCluster"))
                .isEqualTo(200);
    }

    @Test
    void rejectsOversizedAndMalformedBodies() throws Exception {
        var chunked = headOf("LogIn") + "Transfer-Encoding: chunked\r\n";

        assertThat(responseTo(headOf("LogIn") + "Content-Length: 5000\r\n")).startsWith("HTTP/1.1 413");
        assertThat(responseTo(headOf("PutMessage") + "Content-Length: 2000000\r\n"))
                .startsWith("HTTP/1.1 413");
        assertThat(responseTo(chunked, "1400\r\n" + "a".repeat(0x1400) + "\r\n"))
                .startsWith("HTTP/1.1 400")
                .contains("large");
        assertThat(responseTo(headOf("LogIn") + "Content-Length: 5\r\n", "a=%zz"))
                .startsWith("HTTP/1.1 400");
    }

    @Test
    void servesOtherUsersAndHealthWhileOneUserStallsRequestBodies() throws Exception {
        var other = stranger.loggedIn(add("patient", KEY));
        var stalled = new ArrayList<Socket>();
        try {
            while (admin.status("DescribeSession") != 503) {
                assertThat(stalled).hasSizeLessThan(200);
                stalled.add(openAndSend(headOf("PutMessage") + "Content-Length: 100\r\n", "a="));
            }

            assertThat(other.status("DescribeSession")).isEqualTo(200);
            assertThat(stranger.get("/health/ready").statusCode()).isEqualTo(200);
            assertThat(stranger.get("/metrics").statusCode()).isEqualTo(200);
        } finally {
            for (var socket : stalled) {
                socket.close();
            }
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> admin.status("DescribeSession") == 200);
    }

    private static Credential add(String user, String key) {
        command(AdminCommands.addCredential(user, key, ""));
        return new Credential(user, key);
    }

    private static void command(Call<Empty> call) {
        try (var session = new PeerConnector().open(node.home())) {
            session.client().call(call.withTimeout(Duration.ofMinutes(1)));
        }
    }

    private static String host() {
        return "127.0.0.1:" + node.port(Port.ADMIN);
    }

    private static String header(HttpResponse<?> answer, String name) {
        return answer.headers().firstValue(name).orElseThrow();
    }

    private String headOf(String call) {
        return "POST /console/api/" + call + " HTTP/1.1\r\nHost: " + host() + "\r\nOrigin: " + admin.origin()
                + "\r\nCookie: " + admin.cookie() + "\r\nContent-Type: application/x-www-form-urlencoded\r\n";
    }

    private static String responseTo(String head) throws IOException {
        return responseTo(head, "");
    }

    private static String responseTo(String head, String body) throws IOException {
        try (var socket = openAndSend(head, body)) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static Socket openAndSend(String head, String body) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), node.port(Port.ADMIN));
        socket.getOutputStream().write((head + "Connection: close\r\n\r\n" + body).getBytes(UTF_8));
        return socket;
    }
}
