/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.core.credential.Credential;
import io.quorummq.junit.spi.ClientSettings;
import io.quorummq.junit.spi.NodeEndpoints;
import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The common base of {@link QuorumMqBroker} and {@link QuorumMqCluster}, which manages their lifecycle and provides
 * client connection details. An extension in a static field is shared by all tests of the class; in an instance field,
 * each test gets a new one.
 */
public abstract sealed class QuorumMqExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback
        permits QuorumMqBroker, QuorumMqCluster {
    private static final String ADAPTER = "io.quorummq.jms.QuorumMqConnectionFactory";

    /**
     * The test classes and tests in progress. Nested classes and classes that inherit the field also trigger the
     * callbacks.
     */
    private final Set<String> users = new HashSet<>();

    private final Map<URI, CmqClient> clients = new HashMap<>();
    private final List<UnaryOperator<String>> brokerXmlEdits;

    QuorumMqExtension(List<UnaryOperator<String>> brokerXmlEdits) {
        this.brokerXmlEdits = brokerXmlEdits;
    }

    /** Returns the user name for all protocols. The user is an administrator. */
    public String secretId() {
        return clientSettings().secretId();
    }

    /** Returns the password, which is also the key for signing CMQ requests. */
    public String secretKey() {
        return clientSettings().secretKey();
    }

    /**
     * Returns a JMS adapter connection factory that uses the credential. Its connections survive restarts and failovers. If the application has {@code jms-adapter}, this is its own {@code QuorumMqConnectionFactory}.
     */
    public ConnectionFactory connectionFactory() {
        var settings = clientSettings();
        try {
            return Class.forName(ADAPTER, true, QuorumMqExtension.class.getClassLoader())
                    .asSubclass(ConnectionFactory.class)
                    .getConstructor(String.class, String.class, String.class)
                    .newInstance(settings.jmsUrl(), settings.secretId(), settings.secretKey());
        } catch (ClassNotFoundException | NoClassDefFoundError withoutAdapter) {
            return isolatedConnectionFactory();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("failed to create the application's " + ADAPTER, e);
        }
    }

    /** Returns a factory from the broker's own copy of the adapter. */
    ConnectionFactory isolatedConnectionFactory() {
        try {
            return BrokerClassLoader.runtime().connectionFactory(clientSettings());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a client for {@link #cmqUrl()} that uses the credential. The extension closes the client. */
    public synchronized CmqClient cmq() {
        return clients.computeIfAbsent(
                cmqUrl(),
                url -> new CmqClient(
                        url,
                        new Credential(secretId(), secretKey()),
                        CmqClientSettings.DEFAULT,
                        InstantSource.system(),
                        new SecureRandom()));
    }

    /** Returns the URL for the JMS adapter, which lists every node. */
    public String jmsUrl() {
        return clientSettings().jmsUrl();
    }

    /** Returns the URL for the Artemis client, which lists every node. */
    public String coreUrl() {
        return clientSettings().coreUrl();
    }

    /** Returns the URL for Qpid JMS, which lists every node. */
    public String qpidUrl() {
        return clientSettings().qpidUrl();
    }

    /** Returns the URL for the ActiveMQ Classic client, which lists every node. */
    public String openWireUrl() {
        return clientSettings().openWireUrl();
    }

    /** Returns the current leader's URL for any AMQP 1.0 client. */
    public URI amqpUrl() {
        return URI.create("amqp://" + leaderEndpoints().amqp());
    }

    /** Returns the current leader's STOMP URL. */
    public URI stompUrl() {
        return URI.create("tcp://" + leaderEndpoints().core());
    }

    /** Returns the current leader's MQTT URL. */
    public URI mqttUrl() {
        return URI.create("tcp://" + leaderEndpoints().core());
    }

    /** Returns the URL of the current leader's CMQ HTTP API. */
    public URI cmqUrl() {
        return URI.create("http://" + leaderEndpoints().cmq());
    }

    /** Returns the endpoint for an SQS client, whose access key is {@link #secretId()}. Any region works. */
    public URI sqsUrl() {
        return cmqUrl().resolve("/");
    }

    /** Returns the URL of the current leader's admin port. */
    public URI adminUrl() {
        return URI.create("http://" + leaderEndpoints().admin());
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        acquire(context.getUniqueId());
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        acquire(context.getUniqueId());
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        release(context.getUniqueId());
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        release(context.getUniqueId());
    }

    synchronized void acquire(String user) throws IOException {
        if (users.isEmpty()) {
            open(brokerXmlEdits);
        }
        users.add(user);
    }

    synchronized void release(String user) throws IOException {
        if (users.remove(user) && users.isEmpty()) {
            try {
                clients.values().forEach(CmqClient::close);
            } finally {
                clients.clear();
                close();
            }
        }
    }

    /** Returns this extension's edits of {@code broker.xml}, followed by the given one. */
    List<UnaryOperator<String>> editsWith(UnaryOperator<String> edit) {
        return Stream.concat(brokerXmlEdits.stream(), Stream.of(edit)).toList();
    }

    /** Returns the edit of {@code broker.xml} that adds a plugin after the others. */
    static UnaryOperator<String> addingPlugin(Class<?> plugin, Map<String, String> settings) {
        var element = new StringBuilder("<broker-plugin class-name='" + plugin.getName() + "'>");
        settings.forEach((key, value) ->
                element.append("<property key='" + escaped(key) + "' value='" + escaped(value) + "'/>"));
        return xml -> xml.replace("</broker-plugins>", element + "</broker-plugin></broker-plugins>");
    }

    private static String escaped(String text) {
        return Pattern.compile("[&<'\\t\\r\\n]")
                .matcher(text)
                .replaceAll(found -> "&#" + (int) found.group().charAt(0) + ";");
    }

    /** Returns a component that exists only while tests are running, or throws if the extension has not been started.
     */
    <T> T opened(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("this " + getClass().getSimpleName()
                    + " is not running: declare it in a field annotated with @RegisterExtension, and"
                    + " make the field static if @BeforeAll or a constructor uses it");
        }
        return part;
    }

    /** Starts the broker or cluster and returns once it is serving clients. A failure leaves nothing behind. */
    abstract void open(List<UnaryOperator<String>> edits) throws IOException;

    /** Stops the broker or cluster and deletes its files. */
    abstract void close() throws IOException;

    abstract ClientSettings clientSettings();

    abstract NodeEndpoints leaderEndpoints();
}
