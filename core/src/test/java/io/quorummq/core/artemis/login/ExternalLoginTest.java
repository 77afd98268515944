/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import static io.quorummq.core.artemis.engine.GatewayCluster.HOST;
import static io.quorummq.core.artemis.engine.GatewayCluster.acceptor;
import static io.quorummq.core.artemis.engine.GatewayCluster.until;
import static io.quorummq.core.artemis.engine.TestEngine.CREDENTIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.LoginPlugin;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.engine.CompanyLoginModule;
import io.quorummq.core.artemis.engine.GatewayClient;
import io.quorummq.core.artemis.engine.GatewayCluster;
import io.quorummq.core.artemis.engine.TestAuthority;
import io.quorummq.core.login.DirectoryLogins;
import io.quorummq.core.login.LoginCounters;
import io.quorummq.core.login.LoginSettings;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests external logins with real clients, on the leader and through a node that relays them. */
final class ExternalLoginTest {
    private static final String PASSWORD = CompanyLoginModule.PASSWORD;
    private static final long PATIENCE_MILLIS = GatewayCluster.PATIENCE.toMillis();
    private static final String SECURITY_SETTINGS = """
            <security-settings>
              <security-setting match="#">
                <permission type="send" roles="shop"/>
                <permission type="consume" roles="shop,warehouse"/>
                <permission type="createAddress" roles="shop"/>
                <permission type="createDurableQueue" roles="shop"/>
                <permission type="createNonDurableQueue" roles="shop"/>
                <permission type="deleteDurableQueue" roles="shop"/>
                <permission type="deleteNonDurableQueue" roles="shop"/>
              </security-setting>
            </security-settings>
            <populate-validated-user>true</populate-validated-user>
            """;
    private static final String LOGIN_CONFIG = """
            activemq {
                org.apache.activemq.artemis.spi.core.security.jaas.PropertiesLoginModule sufficient reload=true
                    org.apache.activemq.jaas.properties.user="users.properties"
                    org.apache.activemq.jaas.properties.role="roles.properties";
                io.quorummq.core.artemis.engine.CompanyLoginModule required;
            };
            certificates {
                org.apache.activemq.artemis.spi.core.security.jaas.TextFileCertificateLoginModule required
                    org.apache.activemq.jaas.textfiledn.user="cert-users.properties"
                    org.apache.activemq.jaas.textfiledn.role="cert-roles.properties";
            };
            """;

    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final LoginCounters COUNTERS = new LoginCounters();
    private static volatile Instant now = Instant.parse("2030-01-01T12:00:00Z");
    private static TestAuthority clients;
    private static Path billingStore;
    private static Path etc;
    private static GatewayCluster cluster;
    private static DirectoryLogins logins;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        clients = new TestAuthority("clients");
        billingStore = TestAuthority.write(clients.issue("billing"), home.resolve("billing.jks"));
        var store = TestAuthority.write(clients.issue("broker"), home.resolve("broker.jks"));
        var tls =
                "sslEnabled=true;needClientAuth=true;keyStorePath=%1$s;keyStorePassword=%2$s;trustStorePath=%1$s;trustStorePassword=%2$s"
                        .formatted(store, TestAuthority.PASSWORD);
        cluster = new GatewayCluster(
                        home,
                        acceptor("mutual", tls + ";saslMechanisms=EXTERNAL,PLAIN"),
                        acceptor("tokens", "saslMechanisms=XOAUTH2"))
                .serve();
        logins = newLogins(home);
        cluster.engine()
                .restartWith(
                        logins, xml -> xml.replace("<address-settings>", SECURITY_SETTINGS + "<address-settings>"));
    }

    private static DirectoryLogins newLogins(Path home) throws IOException {
        etc = Files.createDirectory(home.resolve("etc"));
        Files.createFile(etc.resolve("users.properties"));
        Files.writeString(etc.resolve("login.config"), LOGIN_CONFIG);
        Files.writeString(etc.resolve("cert-users.properties"), "billing=CN=billing\n");
        Files.writeString(etc.resolve("cert-roles.properties"), "shop=billing\n");
        Files.writeString(
                etc.resolve("bootstrap.xml"),
                "<broker><jaas-security domain='activemq' certificate-domain='certificates'/></broker>");
        var file = Files.writeString(
                etc.resolve("broker.xml"),
                "<configuration xmlns='urn:activemq'><core xmlns='urn:activemq:core'>" + SECURITY_SETTINGS
                        + "</core></configuration>");
        var configuration = BrokerConfiguration.read(file, home);
        var settings = LoginSettings.of(LoginPlugin.class, Map.of("timeout-seconds", "8"));
        return new DirectoryLogins(
                settings,
                new JaasDirectory(
                        new JaasDomains(configuration, home, imported -> false, imported -> false),
                        settings.timeout(),
                        InstantSource.system()),
                () -> JaasDirectory.rolesIn(configuration),
                id -> Optional.ofNullable(cluster.engine().credentials().get(id)),
                () -> now,
                new SecureRandom(),
                COUNTERS);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        logins.close();
    }

    private static String newUser(String... groups) {
        var name = "user" + NUMBERS.incrementAndGet();
        CompanyLoginModule.GROUPS.put(name, Set.of(groups));
        return name;
    }

    private static String endpoint(boolean isRelayed, String acceptor) {
        return HOST + ":" + cluster.node(isRelayed).port(acceptor).orElseThrow();
    }

    private static Connection connect(String url, String user, String password) throws JMSException {
        ConnectionFactory factory =
                url.startsWith("amqp") ? new JmsConnectionFactory(url) : new ActiveMQConnectionFactory(url);
        var connection = factory.createConnection(user, password);
        try {
            connection.start();
            return connection;
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
    }

    private static String stompConnect(String user, String password) {
        return "CONNECT\naccept-version:1.2\nhost:test\nlogin:%s\npasscode:%s\n\n\0".formatted(user, password);
    }

    private static Message sendAndReceive(Connection connection) throws JMSException {
        var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        var queue = session.createQueue("queue" + NUMBERS.incrementAndGet());
        session.createProducer(queue).send(session.createTextMessage("hello"));
        var message = session.createConsumer(queue).receive(PATIENCE_MILLIS);
        assertThat(message.getBody(String.class)).isEqualTo("hello");
        return message;
    }

    private static List<String> sessionUsers() {
        return cluster.engine().server().getSessions().stream()
                .map(session -> String.valueOf(session.getUsername()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"tcp, false", "tcp, true", "amqp, false", "amqp, true"})
    void jmsClientHasExactlyTheRolesOfItsGroups(String scheme, boolean isRelayed) throws JMSException {
        var url = scheme + "://" + endpoint(isRelayed, "all");
        var user = newUser("shop");
        try (var shop = connect(url, user, PASSWORD);
                var warehouse = connect(url, newUser("warehouse"), PASSWORD)) {
            var queue = sendAndReceive(shop).getJMSDestination();
            assertThat(sessionUsers()).contains("external:" + user);

            var session = warehouse.createSession(false, Session.AUTO_ACKNOWLEDGE);
            session.createConsumer(queue).close();
            session.createTemporaryQueue().delete();
            assertThatThrownBy(() -> session.createProducer(queue).send(session.createMessage()))
                    .isInstanceOf(JMSSecurityException.class);
        }
        assertThatThrownBy(() -> connect(url, user, "wrong")).isInstanceOf(JMSSecurityException.class);
        assertThatThrownBy(() -> connect(url, "external:" + user, PASSWORD)).isInstanceOf(JMSSecurityException.class);
        assertThatThrownBy(() -> connect(url, newUser("staff"), PASSWORD)).isInstanceOf(JMSSecurityException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            UTF-8      | true  | shop = %s
            UTF-16LE   | true  | shop = %s
            UTF-16BE   | true  | shop = %s
            UTF-8      | false | `shop = dora, %s `
            UTF-8      | false | shop = "dora, %s"
            UTF-8      | false | shop = "dora", "%s"
            """)
    void userOfAFileLogsInHoweverItWasSaved(String charset, boolean hasMark, String roles) throws Exception {
        var user = "jürgen" + NUMBERS.incrementAndGet();
        var mark = hasMark ? "\uFEFF" : "";
        var password = "\"pässword\" ";
        Files.writeString(
                etc.resolve("users.properties"), mark + user + " = " + password + "\r\n", Charset.forName(charset));
        Files.writeString(
                etc.resolve("roles.properties"), mark + roles.formatted(user) + "\r\n", Charset.forName(charset));

        try (var connection = connect("tcp://" + endpoint(false, "all"), user, password)) {
            sendAndReceive(connection);
        }
    }

    @Test
    void stompFramesThatFollowTheLoginAtOnceAreKept() throws IOException {
        try (var client = new GatewayClient(cluster.follower(), "all")) {
            client.write(stompConnect(newUser("shop"), PASSWORD) + "SEND\ndestination:stomp\nreceipt:1\n\nhello\0");

            client.requireConnected();
            assertThat(client.read()).startsWith("RECEIPT");
        }
    }

    @Test
    void mqttSessionOfADisconnectedUserIsNotGivenToAnother() throws Exception {
        var owner = newUser("shop");
        try (var client = new MqttClient("tcp://" + endpoint(true, "all"), "sensor", new MemoryPersistence())) {
            client.setTimeToWait(PATIENCE_MILLIS);
            client.connect(mqttOptions(owner));
            client.subscribe("sensors/1", 1);
            client.publish("sensors/2", new byte[1], 1, false);
            client.disconnect();
            until(() -> !sessionUsers().contains("external:" + owner));

            try (var other = new MqttClient("tcp://" + endpoint(true, "all"), "sensor", new MemoryPersistence())) {
                assertThatThrownBy(() -> other.connect(mqttOptions(newUser("shop"))))
                        .isInstanceOfSatisfying(
                                MqttException.class,
                                e -> assertThat(e.getReasonCode())
                                        .isEqualTo(MqttException.REASON_CODE_INVALID_CLIENT_ID));
            }

            assertThat(client.connectWithResult(mqttOptions(owner)).getSessionPresent())
                    .isTrue();
            client.disconnect();
        }
    }

    private static MqttConnectOptions mqttOptions(String user) {
        var options = new MqttConnectOptions();
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        options.setCleanSession(false);
        options.setUserName(user);
        options.setPassword(PASSWORD.toCharArray());
        return options;
    }

    @Test
    void tokenIsAcceptedWithItsOwnSaslMechanism() throws JMSException {
        try (var connection = connect("amqp://" + endpoint(true, "tokens"), newUser("shop"), PASSWORD)) {
            sendAndReceive(connection);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void certificateAloneLogsIn(boolean isRelayed) throws Exception {
        var endpoint = endpoint(isRelayed, "mutual");
        var stores = "%1$s=%3$s&%2$skeyStorePassword=%4$s&%5$s=%3$s&%2$strustStorePassword=%4$s";
        var core = "tcp://" + endpoint + "?sslEnabled=true&verifyHost=false&"
                + stores.formatted("keyStorePath", "", billingStore, TestAuthority.PASSWORD, "trustStorePath");
        var amqp = "amqps://" + endpoint + "?amqp.saslMechanisms=EXTERNAL&transport.verifyHost=false&"
                + stores.formatted(
                        "transport.keyStoreLocation",
                        "transport.",
                        billingStore,
                        TestAuthority.PASSWORD,
                        "transport.trustStoreLocation");

        try (var connection = connect(core, null, null)) {
            assertThat(sendAndReceive(connection).getStringProperty("JMSXUserID"))
                    .isEqualTo("billing");
        }
        until(() -> !sessionUsers().contains("external:billing"));
        try (var connection = connect(amqp, null, null)) {
            sendAndReceive(connection);
            assertThat(sessionUsers()).contains("external:billing").doesNotContain("CN=billing");
        }
        try (var unknown = new GatewayClient(cluster.node(isRelayed), "mutual")) {
            unknown.startTls(clients.context(clients.issue("unknown")))
                    .write("CONNECT\naccept-version:1.2\nhost:test\n\n\0");
            assertThat(unknown.read()).startsWith("ERROR");
        }
    }

    @Test
    void secondSessionOfACoreConnectionCanBelongToAnExternalUser() throws Exception {
        var user = newUser("warehouse");
        try (var locator = ActiveMQClient.createServerLocator("tcp://" + endpoint(true, "all"));
                var factory = locator.createSessionFactory();
                var builtIn = factory.createSession(
                        CREDENTIAL.secretId(), CREDENTIAL.secretKey(), false, true, true, false, 0);
                var external = factory.createSession(user, PASSWORD, false, true, true, false, 0)) {
            var queue = QueueConfiguration.of("second-session");

            assertThatThrownBy(() -> external.createQueue(queue)).isInstanceOf(ActiveMQSecurityException.class);
            builtIn.createQueue(queue);
            external.createConsumer("second-session").close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "amqp"})
    void openConnectionEndsWhenItsUserIsRemovedOrLosesARole(String scheme) throws JMSException {
        var url = scheme + "://" + endpoint(true, "all");
        var removed = newUser("shop");
        var demoted = newUser("shop", "warehouse");
        var promoted = newUser("warehouse");
        try (var first = connect(url, removed, PASSWORD);
                var second = connect(url, demoted, PASSWORD);
                var third = connect(url, promoted, PASSWORD)) {
            sendAndReceive(first);
            sendAndReceive(second);
            CompanyLoginModule.GROUPS.remove(removed);
            CompanyLoginModule.GROUPS.put(demoted, Set.of("warehouse"));
            CompanyLoginModule.GROUPS.put(promoted, Set.of("warehouse", "shop"));

            now = now.plusSeconds(31);

            until(() -> !sessionUsers().contains("external:" + removed)
                    && !sessionUsers().contains("external:" + demoted));
            assertThatThrownBy(() -> connect(url, removed, PASSWORD)).isInstanceOf(JMSSecurityException.class);
            await().atMost(GatewayCluster.PATIENCE).ignoreExceptions().until(() -> sendAndReceive(third) != null);
        }
    }

    @Test
    void frozenDirectoryDelaysNeitherBuiltInCredentialsNorCachedLogins() throws Exception {
        var url = "tcp://" + endpoint(false, "all");
        var cached = newUser("shop");
        connect(url, cached, PASSWORD).close();
        var waiting = new ArrayList<GatewayClient>();
        CompanyLoginModule.thaw = new CompletableFuture<>();
        try {
            // These are more than the engine has network threads.
            var count = 3 * Runtime.getRuntime().availableProcessors() + 10;
            for (var i = 0; i < count; i++) {
                waiting.add(new GatewayClient(cluster.leader(), "all").write(stompConnect(newUser("shop"), PASSWORD)));
            }
            until(() -> COUNTERS.pending() >= count);

            new GatewayClient(cluster.leader(), "all").login().close();
            try (var connection = connect(url, cached, PASSWORD)) {
                sendAndReceive(connection);
            }

            assertThat(COUNTERS.pending()).isGreaterThanOrEqualTo(count);
            assertThat(CompanyLoginModule.ASKED).doesNotContain(CREDENTIAL.secretId());
        } finally {
            CompanyLoginModule.thaw.complete(null);
        }
        for (var client : waiting) {
            try (client) {
                client.requireConnected();
            }
        }
    }
}
