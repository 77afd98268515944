/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.StoredKeys;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests authentication with real clients and a real broker that uses QuorumMQ's credentials. */
@Timeout(60)
final class ClientLoginTest {
    private static final Credential KNOWN = new Credential("AKIDknown", "the-right-key").withFullAccess();

    private final Map<String, Credential> credentials = new ConcurrentHashMap<>(Map.of(KNOWN.secretId(), KNOWN));
    private SecuredBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = SecuredBroker.start(secretId -> Optional.ofNullable(credentials.get(secretId)));
    }

    @AfterEach
    void stop() throws Exception {
        broker.stop();
    }

    /** The JMS clients, each with its own authentication mechanism. */
    enum JmsClient {
        AMQP_BEST {
            @Override
            ConnectionFactory factory(int port) {
                return new JmsConnectionFactory("amqp://127.0.0.1:" + port);
            }
        },
        AMQP_SCRAM {
            @Override
            ConnectionFactory factory(int port) {
                return new JmsConnectionFactory("amqp://127.0.0.1:" + port + "?amqp.saslMechanisms=SCRAM-SHA-256");
            }
        },
        AMQP_PLAIN {
            @Override
            ConnectionFactory factory(int port) {
                return new JmsConnectionFactory("amqp://127.0.0.1:" + port + "?amqp.saslMechanisms=PLAIN");
            }
        },
        CORE {
            @Override
            ConnectionFactory factory(int port) {
                return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port);
            }
        };

        abstract ConnectionFactory factory(int port);
    }

    @ParameterizedTest
    @EnumSource
    void clientWithCorrectKeyCanSendAndReceive(JmsClient client) throws JMSException {
        try (var connection = client.factory(broker.port()).createConnection("AKIDknown", "the-right-key");
                var session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
            connection.start();
            var queue = session.createQueue("q-" + client);
            session.createProducer(queue).send(session.createTextMessage("hello"));

            var received = session.createConsumer(queue).receive(5_000);

            assertThat(received).isInstanceOf(TextMessage.class);
            assertThat(received.getBody(String.class)).isEqualTo("hello");
        }
    }

    @ParameterizedTest
    @EnumSource
    void wrongKeyIsRejectedImmediately(JmsClient client) {
        assertRejected(() -> connect(client, "AKIDknown", "another-key"));
    }

    @ParameterizedTest
    @EnumSource
    void emptyKeyIsRejectedImmediately(JmsClient client) {
        assertRejected(() -> connect(client, "AKIDknown", ""));
    }

    @ParameterizedTest
    @EnumSource
    void unknownUserIsRejectedImmediately(JmsClient client) {
        assertRejected(() -> connect(client, "AKIDunknown", "the-right-key"));
    }

    @ParameterizedTest
    @CsvSource({"AMQP_BEST", "AMQP_PLAIN", "CORE"})
    void missingUserIsRejectedImmediately(JmsClient client) {
        assertRejected(() -> client.factory(broker.port()).createConnection().close());
    }

    @Test
    void qpidJmsChoosesScramByDefault() throws JMSException {
        try (var connection =
                JmsClient.AMQP_BEST.factory(broker.port()).createConnection("AKIDknown", "the-right-key")) {
            connection.start();

            assertThat(broker.subjects())
                    .singleElement()
                    .satisfies(subject -> assertThat(subject.getPublicCredentials(ClientLogin.class))
                            .extracting(ClientLogin::isByScram)
                            .containsExactly(true));
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyConnectionsOfRemovedCredentialAreClosed(JmsClient client) throws JMSException {
        credentials.put("other", new Credential("other", "other-key").withFullAccess());
        try (var removed = client.factory(broker.port()).createConnection("AKIDknown", "the-right-key");
                var other = client.factory(broker.port()).createConnection("other", "other-key");
                var otherSession = other.createSession(Session.AUTO_ACKNOWLEDGE)) {
            var failure = new CompletableFuture<JMSException>();
            removed.setExceptionListener(failure::complete);
            removed.start();
            credentials.remove("AKIDknown");

            broker.connections().closeConnectionsOf("AKIDknown");

            assertThat(failure).succeedsWithin(Duration.ofSeconds(10));
            otherSession.createProducer(otherSession.createQueue("q")).send(otherSession.createTextMessage("hello"));
        }
    }

    @Test
    void clientThatLogsInWhileItsChangedCredentialIsCheckedStaysConnected() throws Exception {
        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + broker.port());
                var connection = locator.createSessionFactory()) {
            await().until(() -> !broker.subjects().isEmpty());

            broker.connections(
                            () -> connection.createSession("AKIDknown", "the-right-key", false, true, true, false, 0))
                    .closeConnectionsOf("AKIDknown");

            assertThat(broker.subjects()).singleElement().isNotNull();
        }
    }

    @Test
    void anonymousMechanismIsNotOffered() {
        assertRejected(
                () -> new JmsConnectionFactory("amqp://127.0.0.1:" + broker.port() + "?amqp.saslMechanisms=ANONYMOUS")
                        .createConnection()
                        .close());
    }

    @Test
    void scramUserCannotBeImpersonatedWithoutKey() throws JMSException {
        try (var connection =
                        JmsClient.AMQP_SCRAM.factory(broker.port()).createConnection("AKIDknown", "the-right-key");
                var session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
            session.createProducer(session.createQueue("q")).send(session.createTextMessage("hello"));

            assertRejected(() -> connect(JmsClient.CORE, "AKIDknown", ""));
            assertRejected(() -> connect(JmsClient.CORE, "AKIDknown", null));
            assertRejected(() -> connect(JmsClient.AMQP_PLAIN, "AKIDknown", ""));
        }
    }

    @Test
    void defaultArtemisClusterUserCannotLogIn() {
        assertRejected(() -> connect(JmsClient.CORE, "ACTIVEMQ.CLUSTER.ADMIN.USER", "CHANGE ME!!"));
        assertRejected(() -> connect(JmsClient.CORE, "ACTIVEMQ.CLUSTER.ADMIN.USER", ""));
    }

    @ParameterizedTest
    @EnumSource
    void addedCredentialWorksImmediatelyAfterFailedLogin(JmsClient client) throws JMSException {
        assertRejected(() -> connect(client, "late", "late-key"));

        credentials.put("late", new Credential("late", "late-key").withFullAccess());

        connect(client, "late", "late-key");
    }

    @ParameterizedTest
    @EnumSource
    void changedCredentialCanNoLongerSendOnOpenConnection(JmsClient client) throws JMSException {
        try (var connection = client.factory(broker.port()).createConnection("AKIDknown", "the-right-key")) {
            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            var producer = session.createProducer(session.createQueue("q"));
            producer.send(session.createTextMessage("before"));

            credentials.put("AKIDknown", new Credential("AKIDknown", "a-new-key").withFullAccess());

            assertThatThrownBy(() -> producer.send(session.createTextMessage("after")))
                    .isInstanceOf(JMSException.class);
            assertRejected(() -> connect(client, "AKIDknown", "the-right-key"));
            connect(client, "AKIDknown", "a-new-key");
        }
    }

    @ParameterizedTest
    @EnumSource
    void oldKeyStaysValidAlongsideNewKeyUntilRemoved(JmsClient client) throws JMSException {
        try (var connection = client.factory(broker.port()).createConnection("AKIDknown", "the-right-key")) {
            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            var producer = session.createProducer(session.createQueue("q"));
            var both = KNOWN.withKey("a-new-key");

            credentials.put("AKIDknown", both);
            connect(client, "AKIDknown", "a-new-key");
            connect(client, "AKIDknown", "the-right-key");
            assertRejected(() -> connect(client, "AKIDknown", "another-key"));
            producer.send(session.createTextMessage("by the old key"));

            credentials.put("AKIDknown", both.withoutOlderKey());
            assertRejected(() -> connect(client, "AKIDknown", "the-right-key"));
            connect(client, "AKIDknown", "a-new-key");
            assertThatThrownBy(() -> producer.send(session.createTextMessage("too late")))
                    .isInstanceOf(JMSException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void verifiersAcceptBothKeysButNotThemselvesAndKeepOpenConnections(JmsClient client) throws JMSException {
        var plain = new Credential("shop", "the-right-key").withRoles(List.of(Credential.ADMINISTRATOR));
        credentials.put("shop", plain);
        try (var connection = client.factory(broker.port()).createConnection("shop", "the-right-key")) {
            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            var producer = session.createProducer(session.createQueue("q"));
            var random = new SecureRandom();
            var both = StoredKeys.withVerifiers(
                    StoredKeys.withVerifiers(plain, random).withKey("a-new-key"), random);
            assertThat(both.plaintextKeys()).isEmpty();

            credentials.put("shop", both);
            producer.send(session.createTextMessage("by the key that is now a verifier"));
            connect(client, "shop", "a-new-key");
            connect(client, "shop", "the-right-key");
            assertRejected(() -> connect(client, "shop", "another-key"));
            // The Artemis client takes a password of this form for a masked one, and fails to decode it.
            assertThatThrownBy(() -> connect(client, "shop", both.secretKey()))
                    .satisfiesAnyOf(
                            failure -> assertThat(failure).isInstanceOf(JMSSecurityException.class),
                            failure -> assertThat(failure).hasMessage("Password must be encrypted."));

            credentials.put("shop", both.withoutOlderKey());
            assertRejected(() -> connect(client, "shop", "the-right-key"));
            assertThatThrownBy(() -> producer.send(session.createTextMessage("too late")))
                    .isInstanceOf(JMSException.class);
        }
    }

    @Test
    void inProcessConnectionNeedsNoLogin() throws Exception {
        try (var locator = ActiveMQClient.createServerLocator(broker.inVmUrl());
                var factory = locator.createSessionFactory();
                var session = factory.createSession()) {
            session.createProducer("q").send(session.createMessage(true));

            assertThatThrownBy(() -> factory.createSession("AKIDknown", "wrong", false, true, true, false, 0))
                    .isInstanceOf(ActiveMQSecurityException.class);
        }
    }

    @Test
    void scramSecretIsDerivedOncePerCredential() throws JMSException {
        var secrets = broker.securityManager().scramSecrets();
        connect(JmsClient.AMQP_SCRAM, "AKIDknown", "the-right-key");

        var first = secrets.of("AKIDknown");
        connect(JmsClient.AMQP_SCRAM, "AKIDknown", "the-right-key");

        assertThat(secrets.of("AKIDknown")).isSameAs(first);
    }

    @Test
    void scramSecretOfRemovedCredentialIsForgotten() {
        var secrets = broker.securityManager().scramSecrets();
        credentials.put("other", new Credential("other", "other-key").withFullAccess());
        var first = secrets.of("AKIDknown");
        credentials.remove("AKIDknown");

        secrets.of("other");

        credentials.put("AKIDknown", KNOWN);
        assertThat(secrets.of("AKIDknown")).isNotSameAs(first);
    }

    @Test
    void scramDoesNotRevealWhichUsersExist() {
        var secrets = broker.securityManager().scramSecrets();

        var nobody = secrets.decoyFor("nobody");
        var known = secrets.of("AKIDknown").get(0).data();

        assertThat(secrets.of("nobody")).isEmpty();
        assertThat(nobody.salt).isEqualTo(secrets.decoyFor("nobody").salt).isNotEqualTo(secrets.decoyFor("other").salt);
        assertThat(nobody.salt).hasSameSizeAs(known.salt);
        assertThat(nobody.iterations).isEqualTo(known.iterations);
    }

    private void connect(JmsClient client, String user, @Nullable String password) throws JMSException {
        try (var connection = client.factory(broker.port()).createConnection(user, password)) {
            connection.start();
        }
    }

    private static void assertRejected(ThrowingCallable attempt) {
        var before = System.nanoTime();
        assertThatThrownBy(attempt).isInstanceOf(JMSSecurityException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(Duration.ofSeconds(5));
    }
}
