/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.RestUser;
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
import io.quorummq.rest.json.JsonValues;
import io.quorummq.system.TestKeyStore;
import jakarta.jms.ConnectionFactory;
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
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests authentication and access control of the web console on a complete node. */
@Tag("slow")
final class ConsoleTest {
    private static final String KEY = "keyForTests";
    private static final String SETTINGS = """
        <security-settings>
          <security-setting match="orders"><permission type="browse" roles="support"/></security-setting>
           <security-setting match="team.#"><permission type="createDurableQueue" roles="team"/></security-setting>
               <security-setting match="activemq.management"><permission type="manage" roles="ops"/></security-setting>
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
        for (var file : List.of(
                "",
                "app.js",
                "lib/preact-core.js",
                "lib/preact-hooks.js",
                "lib/htm.js",
                "lib/uplot.js",
                "lib/uplot.css")) {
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
        assertThat(stranger.json("LogIn user=hashed key=").get("detail"))
                .isEqualTo(stranger.json("LogIn user=nobody key=").get("detail"));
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

        assertThat(user.call("CreateQueue", create).statusCode()).isEqualTo(403);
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
                .allSatisfy(response -> assertThat(response.statusCode()).isEqualTo(403));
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

    @Test
    void errorsAreProblemsThatNameTheParameter() throws Exception {
        for (var setup : List.of(
                "CreateQueue queueName=taken",
                "CreateTopic topicName=told",
                "CreateTenant tenantName=first",
                "AddUser user=twice roles=shop")) {
            admin.ok(setup);
        }
        var table = """
        CreateQueue queueName=a visibilityTimeout=43201 | invalid-request visibilityTimeout 0 43200
        CreateQueue queueName=a retryMultiplier=0.5 | invalid-request retryMultiplier 1 100
        CreateQueue queueName=a deadLetterPolicy={"deadLetterQueue":"DLQ","maxReceiveCount":0} | invalid-request maxReceiveCount 1 1000
        CreateQueue queueName=a deadLetterPolicy={"deadLetterQueue":"no","maxReceiveCount":1} | invalid-request deadLetterQueue
        CreateQueue queueName=a deadLetterQueueName=no maxReceiveCount=1 | invalid-request deadLetterQueueName
        CreateQueue queueName=taken | already-exists queueName
        CreateQueue | invalid-request queueName
        CreateTopic topicName=a* | invalid-request topicName
        CreateTenant tenantName=first | already-exists tenantName
        CreateTenant tenantName=UP | invalid-request tenantName
        BrowseMessages queueName=taken selector=(( | invalid-request selector
        BrowseMessages queueName=taken msgId.0=x | invalid-request msgId
        MoveMessages queueName=taken targetQueue=no | queue-not-found targetQueue
        Subscribe topicName=told subscriptionName=s protocol=queue endpoint=no | queue-not-found endpoint
        Subscribe topicName=told subscriptionName=s protocol=http endpoint=https://hooks.invalid deadLetterQueueName=no | queue-not-found deadLetterQueueName
        Subscribe topicName=told subscriptionName=* protocol=queue endpoint=taken | invalid-request subscriptionName
        ReadMessageBody queueName=taken msgId=1 | not-found msgId
        AddUser user=twice roles=shop | already-exists user
        AddUser user=a/b roles=shop | invalid-request user
        AddUser user=once roles=shop tenant=no | conflict tenant
        SetRoles user=twice roles=quorummq-send:a* | conflict roles
        RemoveUser user=never | user-not-found user
        ReceiveMessage | not-found
        """;

        assertSoftly(softly -> table.lines()
                .map(row -> row.split(" \\| "))
                .forEach(row -> softly.assertThatCode(
                                () -> assertThat(summary(admin.json(row[0]))).isEqualTo(row[1]))
                        .as(row[0])
                        .doesNotThrowAnyException()));
        assertThat(summary(stranger.json("DescribeQueues"))).isEqualTo("unauthenticated");
        assertThat(admin.json("CreateQueue queueName=a maxQps=0")).containsEntry("rule", "1 to 1000000000, or none");
        assertThat(admin.json("SetRoles", Map.of("user", "twice", "roles", "quorummq-send:eu pay"))
                        .get("detail"))
                .asString()
                .contains("quorummq-send:eu pay");
        assertThatThrownBy(() -> add("twice", KEY))
                .hasMessageContaining("already exists")
                .hasMessageNotContaining(node.home().directory().toString());
    }

    private static String summary(Map<String, Object> problem) {
        return Stream.of("type", "parameter", "min", "max")
                .filter(problem::containsKey)
                .map(member -> problem.get(member).toString())
                .collect(Collectors.joining(" "))
                .replace("urn:quorummq:problem:", "");
    }

    @Test
    void usersSeeOnlyTheirOwnActionsAndFigures() throws Exception {
        for (var setup : List.of(
                "CreateQueue queueName=out",
                "CreateQueue queueName=in",
                "CreateQueue queueName=hidden",
                "PutMessage queueName=hidden msgBody=x",
                "CreateTopic topicName=feed",
                "Subscribe topicName=feed subscriptionName=other protocol=queue endpoint=hidden",
                "PauseQueue queueName=out",
                "DiscardMessages queueName=out")) {
            admin.ok(setup);
        }
        var user = userWith("worker", "quorummq-send:out,quorummq-consume:in,quorummq-consume:feed");
        user.ok("Subscribe topicName=feed subscriptionName=own protocol=queue endpoint=out");
        user.ok("DiscardMessages queueName=in");

        assertThat(allowed(user, "DescribeQueues", "queueList", "queueName"))
                .containsExactly("in[browse, consume, trace]", "out[send]");
        assertThat(allowed(admin, "DescribeQueues queueName=in", "queueList", "queueName"))
                .containsExactly("in[send, browse, consume, trace, change, delete, manage]");
        assertThat(allowed(user, "DescribeTopics", "topicList", "topicName"))
                .containsExactly("feed[browse, consume, trace]");
        assertThat(allowed(user, "DescribeSubscriptions", "subscriptionList", "subscriptionName"))
                .containsExactly("other[]", "own[change]");
        assertThat(allowed(admin, "DescribeSubscriptions owner=worker", "subscriptionList", "subscriptionName"))
                .containsExactly("own[change]");
        assertThat(allowed(user, "DescribeMoves", "moveList", "queueName"))
                .containsExactlyInAnyOrder("in[consume]", "out[]");
        assertThat(user.ok("DescribeOverview"))
                .containsEntry("queues", 2)
                .containsEntry("messages", 0)
                .containsEntry("pausedQueues", List.of("out"))
                .containsEntry("pausedQueueCount", 1);
        assertThat(user.rows("DescribeTenants", "tenantList")).containsExactly(Map.of("tenantName", "default"));
        assertThat(new RestUser(node.port(Port.CMQ), new Credential("worker", KEY))
                        .call("GET /tenants/default")
                        .body()
                        .strip())
                .isEqualTo("{\"name\":\"default\"}");
        assertThat(user.call("DescribeCluster", Map.of()).body())
                .contains("\"diskFreeBytes\":0,", "\"console\":\"http");
        assertThat(user.ok("DescribeSession")).containsEntry("mayCreate", false).containsEntry("managesTenants", false);
        try (var own = amqp().createConnection("worker", KEY);
                var other = amqp().createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
            for (var connection : List.of(own, other)) {
                var session = connection.createSession();
                session.createConsumer(session.createQueue("in"));
            }
            assertThat(allowed(user, "DescribeConsumers queueName=in", "consumerList", "user"))
                    .containsExactlyInAnyOrder("worker[manage]", TestNode.CREDENTIAL.secretId() + "[]");
            assertThat(allowed(admin, "DescribeConnections user=worker", "connectionList", "user"))
                    .containsExactly("worker[manage]");
        }
        admin.ok("Unsubscribe topicName=feed subscriptionName=own");
    }

    private static List<String> allowed(ConsoleClient user, String call, String list, String name) throws Exception {
        return user.rows(call + " withAllowed=1", list).stream()
                .map(row -> row.get(name) + String.valueOf(row.get("allowed")))
                .toList();
    }

    @Test
    void grantsShowWhatEachRoleAllows() throws Exception {
        var user = userWith("granted", "idle,ops,quorummq-send:eu.#,team");

        assertThat(admin.rows("DescribeGrants user=granted", "grantList"))
                .extracting(row -> row.get("role") + " " + row.get("match") + " " + row.get("permissions"))
                .containsExactly(
                        "idle  []",
                        "ops activemq.management [manage]",
                        "quorummq-send:eu.# eu.# [send]",
                        "team team.# [createDurableQueue]");
        assertThat(user.ok("DescribeSession")).containsEntry("mayCreate", true).containsEntry("managesTenants", true);
    }

    @Test
    void rotatingAKeyNeverEndsTheAdministratorsOwnSession() throws Exception {
        var byOlder = userWith("careful", Credential.ADMINISTRATOR);

        assertThat(summary(byOlder.json("RotateKey user=careful overlap=0"))).isEqualTo("conflict overlap");
        var key = byOlder.ok("RotateKey user=careful overlap=1").get("key").toString();
        assertThat(summary(byOlder.json("RemoveOlderKey user=careful"))).isEqualTo("conflict");
        var byNewer = stranger.loggedIn(new Credential("careful", key));
        byNewer.ok("RemoveOlderKey user=careful");
        assertThat(List.of(byOlder.status("DescribeSession"), byNewer.status("DescribeSession")))
                .containsExactly(401, 200);

        var last = admin.ok("RotateKey user=careful overlap=0").get("key").toString();
        assertThat(byNewer.status("DescribeSession")).isEqualTo(401);
        stranger.loggedIn(new Credential("careful", last));
    }

    @Test
    void changeOfAUserWithAnOutdatedRevisionIsRejected() throws Exception {
        var user = userWith("contested", "shop");
        var read = " user=contested ifRevision=" + user.ok("DescribeSession").get("revision");

        admin.ok("SetNear near=orders" + read);

        assertThat(List.of(admin.json("SetRoles roles=support" + read), admin.json("SetNear near=" + read)))
                .extracting(ConsoleTest::summary)
                .containsOnly("precondition-failed");
        var now = user.ok("DescribeSession");
        assertThat(now).containsEntry("roles", List.of("shop")).containsEntry("near", "orders");
        assertThat(admin.rows("DescribeUsers", "userList"))
                .extracting(row -> row.get("revision"))
                .contains(now.get("revision"));
        admin.ok("SetRoles roles=support user=contested ifRevision=" + now.get("revision"));
    }

    @Test
    @Timeout(15)
    void tailNeverWaitsAndMissesNothingBetweenPolls() throws Exception {
        admin.ok("CreateQueue queueName=tailed");
        var poll = "TailQueue queueName=tailed waitSeconds=30 limit=2 cursor=";
        var cursor = admin.ok(poll + admin.ok(poll).get("nextCursor")).get("nextCursor");
        var seen = new ArrayList<Object>();

        for (var body : List.of("a", "b", "c")) {
            admin.ok("PutMessage queueName=tailed msgBody=" + body);
        }
        while (seen.size() < 3) {
            var page = admin.ok(poll + cursor);
            JsonValues.objects(page, "msgList").forEach(message -> seen.add(message.get("body")));
            cursor = page.get("nextCursor");
        }

        assertThat(seen).containsExactly("a", "b", "c");
    }

    @Test
    void bodiesOfAnySizeAreReadInParts() throws Exception {
        admin.ok("DeclareQueue queueName=bodies");
        var text = "\u00e9a".repeat(1_500_000);
        var bytes = new byte[4_500_000];
        new Random(1).nextBytes(bytes);
        for (var factory : List.<ConnectionFactory>of(
                amqp(), new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE)))) {
            try (var connection =
                    factory.createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
                var session = connection.createSession();
                var producer = session.createProducer(session.createQueue("bodies"));
                var binary = session.createBytesMessage();
                binary.writeBytes(bytes);
                var map = session.createMapMessage();
                map.setInt("n", 1);
                for (var message : List.of(session.createTextMessage(text), binary, map)) {
                    producer.send(message);
                }
            }
            var ids = admin.rows("BrowseMessages queueName=bodies bodyLength=0", "msgList").stream()
                    .map(row -> row.get("msgId"))
                    .toList();

            assertBody(ids.get(0), "text", text.getBytes(UTF_8));
            assertBody(ids.get(1), "base64", bytes);
            assertBody(ids.get(2), "other", "{\"n\":1}".getBytes(UTF_8));
            admin.ok("PurgeQueue queueName=bodies");
        }
        assertBody(
                admin.ok("PutMessage queueName=bodies msgBody=later delaySeconds=3000")
                        .get("msgId"),
                "text",
                "later".getBytes(UTF_8));
    }

    private void assertBody(Object id, String encoding, byte[] body) throws Exception {
        for (var offset : List.of(0, body.length / 2 + 1, body.length - 1)) {
            var part = admin.ok("ReadMessageBody queueName=bodies msgId=" + id + " offset=" + offset);

            assertThat(List.of(part.get("size"), part.get("bodyEncoding"))).containsExactly(body.length, encoding);
            assertThat(Base64.getDecoder().decode(part.get("data").toString()))
                    .isEqualTo(Arrays.copyOfRange(body, offset, Math.min(body.length, offset + (512 << 10))));
        }
    }

    @Test
    void longestExportedLineCanBeImported() throws Exception {
        admin.ok("CreateQueue queueName=exported");
        admin.ok("PutMessage queueName=exported msgBody=" + "\"".repeat(160_000));
        var line = admin.ok("ExportMessages queueName=exported")
                .get("lines")
                .toString()
                .strip();
        assertThat(line).hasSizeBetween(500_000, 750_000).doesNotContain("\n");
        var longest = line + " ".repeat(750_000 - line.length()) + "\n";

        var imported = admin.ok("ImportMessages queueName=exported lines="
                + Base64.getUrlEncoder().encodeToString(longest.getBytes(UTF_8)));

        assertThat(imported).containsEntry("imported", 1);
    }

    private static JmsConnectionFactory amqp() {
        return new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP));
    }

    private static ConsoleClient userWith(String name, String roles) throws Exception {
        command(AdminCommands.addCredential(name, KEY, roles));
        return stranger.loggedIn(new Credential(name, KEY));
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
