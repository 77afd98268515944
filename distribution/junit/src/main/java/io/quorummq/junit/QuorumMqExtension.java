/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.config.Port;
import io.quorummq.endpoints.Access;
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
 * What a {@link QuorumMqBroker} and a {@link QuorumMqCluster} have in common: when they run, and how clients reach them. In a static
 * field one serves all tests of the class, in an instance field each test gets a new one.
 */
public abstract sealed class QuorumMqExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback
        permits QuorumMqBroker, QuorumMqCluster {
    /** The classes and tests under way: nested classes, and those that inherit the field, call back too. */
    private final Set<String> users = new HashSet<>();

    private final Map<URI, CmqClient> clients = new HashMap<>();
    private @Nullable TemporaryInstallation installation;

    QuorumMqExtension() {}

    /** The user name of every protocol, an administrator's. */
    public String secretId() {
        return access().credential().secretId();
    }

    /** The password, which also signs CMQ's requests. */
    public String secretKey() {
        return access().credential().secretKey();
    }

    /** JMS through the adapter, with the credential; its connections outlive restarts and failovers. */
    public ConnectionFactory connectionFactory() {
        return new QuorumMqConnectionFactory(jmsUrl(), secretId(), secretKey());
    }

    /** A client of {@link #cmqUrl()}, with the credential; the extension closes it. */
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

    /** For the JMS adapter; names every node. */
    public String jmsUrl() {
        return access().adapterUri();
    }

    /** For Artemis' client; names every node. */
    public String coreUrl() {
        return access().coreUri();
    }

    /** For Qpid JMS; names every node. */
    public String qpidUrl() {
        return access().amqpUri();
    }

    /** For the client of ActiveMQ Classic; names every node. */
    public String openWireUrl() {
        return access().openWireUri();
    }

    /** For any AMQP 1.0 client, at the node that leads now. */
    public URI amqpUrl() {
        return url("amqp", Port.AMQP);
    }

    /** STOMP, at the node that leads now. */
    public URI stompUrl() {
        return url("tcp", Port.CORE);
    }

    /** MQTT, at the node that leads now. */
    public URI mqttUrl() {
        return url("tcp", Port.CORE);
    }

    /** The CMQ HTTP API, at the node that leads now. */
    public URI cmqUrl() {
        return url("http", Port.CMQ);
    }

    /** The admin port of the node that leads now. */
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

    /** What is there only while tests run. */
    <T> T opened(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("this " + getClass().getSimpleName()
                    + " is not running: declare it in a field annotated with @RegisterExtension, and"
                    + " make the field static if @BeforeAll or a constructor uses it");
        }
        return part;
    }

    /** Returns when clients are served. */
    abstract void open(TemporaryInstallation installation) throws IOException;

    /** Also after an {@link #open} that failed. */
    abstract void close();

    abstract Access access();

    /** Host and port. */
    abstract String leaderAt(Port port);
}
