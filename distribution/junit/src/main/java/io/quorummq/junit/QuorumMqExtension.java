/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.config.Port;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.jms.QuorumMqConnectionFactory;
import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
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
    /**
     * The test classes and tests in progress. Nested classes and classes that inherit the field also trigger the
     * callbacks.
     */
    private final Set<String> users = new HashSet<>();

    private final Map<URI, CmqClient> clients = new HashMap<>();
    private @Nullable TemporaryInstallation installation;

    QuorumMqExtension() {}

    /** Returns the user name for all protocols. The user is an administrator. */
    public String secretId() {
        return access().credential().secretId();
    }

    /** Returns the password, which is also the key for signing CMQ requests. */
    public String secretKey() {
        return access().credential().secretKey();
    }

    /**
     * Returns a JMS adapter connection factory that uses the credential. Its connections survive restarts and
     * failovers.
     */
    public ConnectionFactory connectionFactory() {
        return new QuorumMqConnectionFactory(jmsUrl(), secretId(), secretKey());
    }

    /** Returns a client for {@link #cmqUrl()} that uses the credential. The extension closes the client. */
    public synchronized CmqClient cmq() {
        return clients.computeIfAbsent(
                cmqUrl(),
                url -> new CmqClient(
                        url,
                        access().credential(),
                        CmqClientSettings.DEFAULT,
                        InstantSource.system(),
                        new SecureRandom()));
    }

    /** Returns the URL for the JMS adapter, which lists every node. */
    public String jmsUrl() {
        return access().adapterUri();
    }

    /** Returns the URL for the Artemis client, which lists every node. */
    public String coreUrl() {
        return access().coreUri();
    }

    /** Returns the URL for Qpid JMS, which lists every node. */
    public String qpidUrl() {
        return access().amqpUri();
    }

    /** Returns the URL for the ActiveMQ Classic client, which lists every node. */
    public String openWireUrl() {
        return access().openWireUri();
    }

    /** Returns the current leader's URL for any AMQP 1.0 client. */
    public URI amqpUrl() {
        return url("amqp", Port.AMQP);
    }

    /** Returns the current leader's STOMP URL. */
    public URI stompUrl() {
        return url("tcp", Port.CORE);
    }

    /** Returns the current leader's MQTT URL. */
    public URI mqttUrl() {
        return url("tcp", Port.CORE);
    }

    /** Returns the URL of the current leader's CMQ HTTP API. */
    public URI cmqUrl() {
        return url("http", Port.CMQ);
    }

    /** Returns the URL of the current leader's admin port. */
    public URI adminUrl() {
        return url("http", Port.ADMIN);
    }

    private URI url(String scheme, Port port) {
        return URI.create(scheme + "://" + leaderAt(port));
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
        try {
            if (users.isEmpty()) {
                installation = new TemporaryInstallation();
                open(installation);
            }
            users.add(user);
        } finally {
            closeIfUnused();
        }
    }

    synchronized void release(String user) throws IOException {
        users.remove(user);
        closeIfUnused();
    }

    private void closeIfUnused() throws IOException {
        var made = installation;
        if (made != null && users.isEmpty()) {
            installation = null;
            try (made) {
                clients.values().forEach(CmqClient::close);
                clients.clear();
                close();
            }
        }
    }

    /**
     * Returns a component that exists only while tests are running, or throws if the extension has not been started.
     */
    <T> T opened(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("this " + getClass().getSimpleName()
                    + " is not running: declare it in a field annotated with @RegisterExtension, and"
                    + " make the field static if @BeforeAll or a constructor uses it");
        }
        return part;
    }

    /** Starts the broker or cluster and returns once it is serving clients. */
    abstract void open(TemporaryInstallation installation) throws IOException;

    /** Stops the broker or cluster. This is also called after a failed {@link #open}. */
    abstract void close();

    abstract ClusterEndpoints access();

    /** Returns the leader's host and port number for the given port. */
    abstract String leaderAt(Port port);
}
