/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.MockOidcIssuer.AUDIENCE;
import static io.quorummq.system.TestCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.console.ConsoleClient;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests external logins on three nodes with two shards, against OpenLDAP and an OIDC issuer on loopback. */
@Tag("timing")
@Timeout(120)
@LongGroup.Clients
final class ExternalLoginsIT {
    private static final Duration CACHE_TIME = Duration.ofSeconds(6);
    private static final String STORE_PASSWORD = "changeit1";
    private static final String SECURITY = """
            <security-settings><security-setting match="#">
              <permission type="send" roles="writers"/>
              <permission type="consume" roles="readers"/>
            </security-setting></security-settings>
            <address-settings>""";
    private static final String LOGINS = """
            <broker-plugins><broker-plugin class-name="io.quorummq.core.artemis.LoginPlugin">
              <property key="external-logins" value="true"/>
              <property key="cache-seconds" value="%s"/>
              <property key="timeout-seconds" value="8"/>
              <property key="group.acme-staff" value="roles=quorummq-admin tenant=acme"/>
            </broker-plugin>""".formatted(CACHE_TIME.toSeconds());
    private static final String CERTIFICATE_MODULE = """
            org.apache.activemq.artemis.spi.core.security.jaas.TextFileCertificateLoginModule required
                org.apache.activemq.jaas.textfiledn.user="cert-users.properties"
                org.apache.activemq.jaas.textfiledn.role="cert-roles.properties";
            """;
    private static final String CUSTOM_MODULE = SingleUserLoginModule.class.getName()
            + " sufficient user=partner password=\"passwordOf-partner\" group=writers;\n";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AutoClose
    private static Slapd slapd;

    @AutoClose
    private static MockOidcIssuer issuer;

    @AutoClose
    private static LocalCluster cluster;

    private static Path keyStore;
    private static int httpsOffset;
    private static Login builtIn;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        slapd = new Slapd(directory.resolve("slapd"));
        issuer = new MockOidcIssuer();
        keyStore = TestKeyStore.create(directory, STORE_PASSWORD);
        cluster = new TestCluster(TestCluster.in(directory).settings().withShards(2)).create();
        cluster.disableLeaderBalancing();
        for (var node : cluster.nodes()) {
            configure(node.home());
        }
        addHttpsPorts(cluster.node("n1").home());
        cluster.startAll();
        slapd.awaitStarted();
        for (var group : List.of("writers", "readers", "acme-staff", "canteen")) {
            slapd.addGroup(group);
        }
        cluster.awaitHealthy(PATIENCE);
        var credential = cluster.access().credential();
        builtIn = new Login(credential.secretId(), credential.secretKey());
    }

    private static void configure(Path home) throws IOException {
        var brokerXml = new BrokerXmlEditor(home);
        var etc = home.resolve("etc");
        Files.writeString(
                etc.resolve("broker.xml"),
                Files.readString(etc.resolve("broker.xml"))
                        .replaceAll("(?s)<broker-plugin class-name=\"[\\w.]+LoginPlugin\">.*?</broker-plugin>", ""));
        brokerXml.replace("<address-settings>", SECURITY);
        brokerXml.replace("<broker-plugins>", LOGINS);
        Files.writeString(
                etc.resolve("bootstrap.xml"),
                "<broker><jaas-security domain='company' certificate-domain='machines'/></broker>");
        Files.writeString(
                etc.resolve("login.config"),
                "company {\n" + CUSTOM_MODULE + issuer.loginModule() + slapd.loginModule() + "};\nmachines {\n"
                        + CERTIFICATE_MODULE + "};\n");
        Files.writeString(etc.resolve("cert-users.properties"), "robot=CN=localhost\n");
        Files.writeString(etc.resolve("cert-roles.properties"), "writers=robot\n");
        addCustomModule(home);
    }

    /** The nodes do not have the test classes, so they can find the module only in this jar. */
    private static void addCustomModule(Path home) throws IOException {
        var entry = SingleUserLoginModule.class.getName().replace('.', '/') + ".class";
        var jar = Files.createDirectories(home.resolve("lib")).resolve("custom-login.jar");
        try (var out = new JarOutputStream(Files.newOutputStream(jar));
                var bytecode = SingleUserLoginModule.class.getResourceAsStream("/" + entry)) {
            out.putNextEntry(new JarEntry(entry));
            bytecode.transferTo(out);
        }
    }

    /** The server's self-signed certificate is also that of the client, and its own authority. */
    private static void addHttpsPorts(Path home) throws IOException {
        httpsOffset = ReservedPorts.offset(1);
        var brokerXml = new BrokerXmlEditor(home);
        brokerXml.replace("<property key=\"(https-port|key-store|key-store-password)\"[^>]*>", "");
        for (var plugin :
                Map.of("CmqBridge", Port.CMQ, "AdminPlugin", Port.ADMIN).entrySet()) {
            var port = plugin.getValue().defaultNumber() + httpsOffset;
            brokerXml.replace(plugin.getKey() + "\">", """
                    $0<property key="https-port" value="%1$s"/>
                    <property key="key-store" value="%2$s"/><property key="key-store-password" value="%3$s"/>
                    <property key="trust-store" value="%2$s"/><property key="trust-store-password" value="%3$s"/>
                    """.formatted(port, keyStore, STORE_PASSWORD));
        }
    }

    @Test
    void groupsAreTheRolesOverEveryProtocolAndNode() throws Exception {
        var writer = addUser("alice", "writers");
        var reader = addUser("bob", "readers");
        createQueue("orders");

        for (var node : cluster.nodes()) {
            sendOverEveryProtocol(node, writer, "orders");
            assertThat(rest(node, writer, "POST", "/queues/orders/receive").statusCode())
                    .isEqualTo(403);
        }

        var node = follower();
        assertThat(rest(node, reader, "POST", "/queues/orders/messages").statusCode())
                .isEqualTo(403);
        assertThat(putMessage(console(node, reader), "orders")).contains("permission-denied");
        for (var protocol : Protocol.values()) {
            try (var connection = protocol.connect(node, reader)) {
                assertThatThrownBy(() -> send(connection, "orders")).isInstanceOf(JMSSecurityException.class);
            }
        }
        try (var connection = Protocol.AMQP.connect(node, reader)) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var consumer = session.createConsumer(session.createQueue("orders"));
            for (var i = 0; i < 4 * cluster.nodes().size(); i++) {
                assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
            }
        }
    }

    @Test
    void wrongPasswordsAndUsersWithoutARoleAreRejected() throws Exception {
        var user = addUser("carol", "writers");
        var cook = addUser("cook", "canteen");

        assertRejected(follower(), new Login(user.name(), "wrongPassword"));
        assertRejected(follower(), cook);
        assertThat(rest(follower(), user, "GET", "/queues").statusCode()).isEqualTo(200);
    }

    @Test
    void userOfATenantReachesItsShardThroughEveryNode() throws Exception {
        var created = follower().command("tenant", "create", "acme", "--shard=1");
        assertThat(created.exitCode()).as(created.err()).isZero();
        var user = addUser("dave", "acme-staff");

        assertThat(rest(follower(), user, "PUT", "/queues/parts").statusCode()).isEqualTo(201);
        for (var node : cluster.nodes()) {
            for (var protocol : Protocol.values()) {
                try (var connection = protocol.connect(node, user)) {
                    send(connection, "acme.parts");
                }
                assertThat(rest(node, user, "POST", "/queues/parts/receive?waitSeconds=20")
                                .body())
                        .contains("by JMS");
            }
        }

        assertThat(rest(follower(), builtIn, "GET", "/queues/parts").statusCode())
                .isEqualTo(404);
        assertThat(rest(follower(), user, "GET", "/queues?tenant=default").statusCode())
                .isEqualTo(403);
    }

    @Test
    void removedUserLosesAccessWithinTheCacheTime() throws Exception {
        var user = addUser("erin", "writers");
        var node = follower();
        createQueue("notices");
        sendOverEveryProtocol(node, user, "notices");
        var session = console(node, user);
        var elsewhere = session.at(cluster.awaitLeader(PATIENCE).at(Port.ADMIN));
        assertThat(elsewhere.status("DescribeSession")).isEqualTo(200);
        var metrics = HttpRequest.newBuilder(URI.create("http://" + node.at(Port.ADMIN) + "/metrics/private"))
                .header("Authorization", user.authorization());
        assertThat(status(HTTP, metrics)).isEqualTo(200);

        try (var core = Protocol.CORE.connect(node, user);
                var amqp = Protocol.AMQP.connect(node, user)) {
            var closed = List.of(new CompletableFuture<JMSException>(), new CompletableFuture<JMSException>());
            core.setExceptionListener(closed.get(0)::complete);
            amqp.setExceptionListener(closed.get(1)::complete);

            slapd.removeUser(user.name());
            var end = Instant.now().plus(CACHE_TIME);
            await().atMost(PATIENCE).until(() -> Instant.now().isAfter(end));

            assertThat(List.of(session.status("DescribeSession"), elsewhere.status("DescribeSession")))
                    .containsOnly(401);
            assertThat(status(HTTP, metrics)).isEqualTo(401);
            assertRejected(node, user);
            await().atMost(Duration.ofSeconds(5)).until(() -> closed.stream().allMatch(Future::isDone));
        }
        assertThat(cluster.nodes().stream().map(LocalNode::output).collect(Collectors.joining()))
                .contains("erin")
                .doesNotContain(user.password());
    }

    @Test
    void builtInCredentialsAreServedWhileTheDirectoryIsFrozen() throws Exception {
        var user = addUser("frank", "writers");
        var node = follower();
        createQueue("urgent");
        var normal = timeOfSends(node, "urgent");
        var clients = Executors.newCachedThreadPool();
        slapd.freeze();
        try {
            // There are more of these logins than a node has network threads or login threads.
            var overRest = new ArrayList<Future<Integer>>();
            var overJms = new ArrayList<Future<Connection>>();
            for (var i = 0; i < 80; i++) {
                var waiting = new Login("waiting" + i, "anyPassword");
                overRest.add(clients.submit(
                        () -> rest(node, waiting, "GET", "/queues").statusCode()));
            }
            for (var i = 0; i < 12; i++) {
                var waiting = new Login("connecting" + i, "anyPassword");
                var protocol = Protocol.values()[i % 2];
                overJms.add(clients.submit(() -> protocol.connect(node, waiting)));
            }
            var overConsole = clients.submit(() -> logIn(console(node), user).statusCode());

            // The first round competes with the arrival of those logins, and the second one finds them waiting.
            timeOfSends(node, "urgent");
            var frozen = timeOfSends(node, "urgent");

            assertThat(overRest).noneMatch(Future::isDone);
            assertThat(frozen).isLessThan(normal.multipliedBy(2).plusSeconds(1));
            assertThat(overRest)
                    .allSatisfy(status ->
                            assertThat(status).succeedsWithin(PATIENCE).isEqualTo(503));
            assertThat(overConsole).succeedsWithin(PATIENCE).isEqualTo(503);
            assertThat(overJms).allSatisfy(connection -> assertThat(connection).failsWithin(PATIENCE));
        } finally {
            slapd.thaw();
            clients.shutdownNow();
        }
        await().atMost(PATIENCE).until(() -> rest(node, user, "GET", "/queues").statusCode() == 200);
    }

    @Test
    void tokenWithManyGroupsWorksOverEveryProtocol() throws Exception {
        var groups = IntStream.range(0, 300)
                .mapToObj(i -> "department-of-the-company-" + i + "\", \"")
                .collect(Collectors.joining());
        var claims = issuer.claims(
                "gail",
                groups + "writers",
                MockOidcIssuer.AUDIENCE,
                Instant.now().plusSeconds(600));
        var login = Login.ofToken(issuer.signed(claims));
        createQueue("large-tokens");

        assertThat(login.password()).hasSizeGreaterThan(12_000);
        for (var protocol : Protocol.values()) {
            try (var connection = protocol.connect(follower(), login)) {
                send(connection, "large-tokens");
            }
        }
    }

    @Test
    void onlyValidTokensForThisAudienceAreAccepted() throws Exception {
        var later = Instant.now().plus(Duration.ofHours(1));
        var claims = issuer.claims("grace", "writers", AUDIENCE, later);
        var node = follower();
        createQueue("events");

        sendOverEveryProtocol(node, Login.ofToken(issuer.signed(claims)), "events");

        for (var token : List.of(
                issuer.signed(issuer.claims(
                        "grace", "writers", AUDIENCE, Instant.now().minusSeconds(1))),
                issuer.signed(issuer.claims("grace", "writers", "another-application", later)),
                MockOidcIssuer.unsigned(claims),
                MockOidcIssuer.signedWithUnknownKey(claims))) {
            assertRejected(node, Login.ofToken(token));
            assertThat(rest(node, Login.ofToken(token), "GET", "/queues")
                            .headers()
                            .firstValue("WWW-Authenticate"))
                    .hasValueSatisfying(challenge -> assertThat(challenge).contains("invalid_token"));
        }
    }

    @Test
    void clientCertificateLogsInToTheRestApiAndTheConsole() throws Exception {
        createQueue("readings");
        var withCertificate = https(true);
        var anonymous = https(false);
        var send = HttpRequest.newBuilder(URI.create(httpsUrl(Port.CMQ) + "/api/v1/queues/readings/messages"))
                .POST(HttpRequest.BodyPublishers.ofString("by certificate"));

        assertThat(status(withCertificate, send)).isEqualTo(201);
        assertThat(status(anonymous, send)).isEqualTo(401);
        assertThat(status(anonymous, send.header("Authorization", builtIn.authorization())))
                .isEqualTo(201);

        var session = loggedIn(new ConsoleClient(withCertificate, httpsUrl(Port.ADMIN), "none=0"), new Login("", ""));
        assertThat(session.call("DescribeSession", Map.of()).body()).contains("external:robot", "writers");
        assertThat(new ConsoleClient(anonymous, session.origin(), session.cookie()).status("DescribeSession"))
                .isEqualTo(401);
    }

    @Test
    void customModuleFromLibLogsInOverEveryProtocol() throws Exception {
        var partner = new Login("partner", "passwordOf-partner");
        var node = follower();
        createQueue("deliveries");

        sendOverEveryProtocol(node, partner, "deliveries");

        assertThat(console(node, partner).call("DescribeSession", Map.of()).body())
                .contains("external:partner", "writers");
        assertRejected(node, new Login(partner.name(), "wrongPassword"));
    }

    @Test
    void spellingsOfAnLdapNameShareOneLimitOfConsoleSessions() throws Exception {
        var user = addUser("heidi", "writers");
        var node = follower();
        var operator = console(node, builtIn);
        var oldest = console(node, user);
        var second = console(node, user);

        for (var i = 0; i < 19; i++) {
            console(node, new Login(i % 2 == 0 ? "Heidi" : "HEIDI", user.password()));
        }

        await().atMost(PATIENCE).until(() -> oldest.status("DescribeSession") == 401);
        assertThat(second.call("DescribeSession", Map.of()).body()).contains("external:heidi", "writers");
        assertThat(operator.status("DescribeSession")).isEqualTo(200);
    }

    private static Login addUser(String name, String group) throws Exception {
        var login = new Login(name, "passwordOf-" + name);
        slapd.addUser(name, login.password(), group);
        return login;
    }

    private static void createQueue(String name) throws Exception {
        assertThat(rest(follower(), builtIn, "PUT", "/queues/" + name).statusCode())
                .isEqualTo(201);
    }

    private static LocalNode follower() {
        return cluster.followers().get(0);
    }

    /** Logs in and sends one message each over core, AMQP, the REST API and the console. */
    private static void sendOverEveryProtocol(LocalNode node, Login login, String queue) throws Exception {
        var sent = rest(node, login, "POST", "/queues/" + queue + "/messages");
        assertThat(sent.statusCode()).as(sent.body()).isEqualTo(201);
        assertThat(putMessage(console(node, login), queue)).startsWith("{\"code\":0,");
        for (var protocol : Protocol.values()) {
            try (var connection = protocol.connect(node, login)) {
                send(connection, queue);
            }
        }
    }

    private static Duration timeOfSends(LocalNode node, String queue) throws Exception {
        var start = System.nanoTime();
        sendOverEveryProtocol(node, builtIn, queue);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static void assertRejected(LocalNode node, Login login) throws Exception {
        assertThat(rest(node, login, "GET", "/queues").statusCode()).isEqualTo(401);
        assertThat(logIn(console(node), login).statusCode()).isEqualTo(401);
        for (var protocol : Protocol.values()) {
            assertThatThrownBy(() -> protocol.connect(node, login).close())
                    .as(protocol.name())
                    .isInstanceOf(JMSSecurityException.class);
        }
    }

    private static void send(Connection connection, String queue) throws JMSException {
        var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        session.createProducer(session.createQueue(queue)).send(session.createTextMessage("by JMS"));
    }

    private static HttpResponse<String> rest(LocalNode node, Login login, String method, String path) throws Exception {
        var body = path.endsWith("/messages") ? "by REST" : "";
        var request = HttpRequest.newBuilder(URI.create("http://" + node.at(Port.CMQ) + "/api/v1" + path))
                .header("Authorization", login.authorization())
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static int status(HttpClient client, HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static ConsoleClient console(LocalNode node) {
        return ConsoleClient.of(node.at(Port.ADMIN));
    }

    private static ConsoleClient console(LocalNode node, Login login) throws Exception {
        return loggedIn(console(node), login);
    }

    private static ConsoleClient loggedIn(ConsoleClient console, Login login) throws Exception {
        var response = logIn(console, login);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        var cookie = response.headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
        return new ConsoleClient(console.http(), console.origin(), cookie);
    }

    private static HttpResponse<String> logIn(ConsoleClient console, Login login) throws Exception {
        return console.call("LogIn", Map.of("user", login.name(), "key", login.password()));
    }

    private static String putMessage(ConsoleClient session, String queue) throws Exception {
        return session.call("PutMessage", Map.of("queueName", queue, "msgBody", "by the console"))
                .body();
    }

    private static String httpsUrl(Port port) {
        return "https://localhost:" + (port.defaultNumber() + httpsOffset);
    }

    private static HttpClient https(boolean hasCertificate) throws Exception {
        var store = KeyStore.getInstance(keyStore.toFile(), STORE_PASSWORD.toCharArray());
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, STORE_PASSWORD.toCharArray());
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(hasCertificate ? keys.getKeyManagers() : null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(context)
                .build();
    }

    /** A user name and a password, or a token with an empty name. */
    private record Login(String name, String password) {
        static Login ofToken(String token) {
            return new Login("", token);
        }

        String authorization() {
            return name.isEmpty()
                    ? "Bearer " + password
                    : "Basic " + Base64.getEncoder().encodeToString((name + ":" + password).getBytes(UTF_8));
        }
    }

    private enum Protocol {
        CORE,
        AMQP;

        /** Returns a started connection. A token is sent as the password of any user, because SASL PLAIN needs one. */
        Connection connect(LocalNode node, Login login) throws JMSException {
            ConnectionFactory factory = this == CORE
                    ? new ActiveMQConnectionFactory("tcp://" + node.at(Port.CORE))
                    : new JmsConnectionFactory("amqp://" + node.at(Port.AMQP));
            var connection =
                    factory.createConnection(login.name().isEmpty() ? "token" : login.name(), login.password());
            try {
                connection.start();
                return connection;
            } catch (JMSException e) {
                connection.close();
                throw e;
            }
        }
    }
}
