/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.queues.TestNode;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/** A JUnit extension that provides one node with OpenWire and STOMP enabled to all test classes in this process. */
final class SharedOpenWireNode implements BeforeAllCallback {
    static final Credential CREDENTIAL = TestNode.CREDENTIAL;

    @SuppressWarnings("NullAway.Init") // Initialized before all tests.
    private TestNode node;

    @Override
    public void beforeAll(ExtensionContext context) {
        node = context.getRoot()
                .getStore(Namespace.create(SharedOpenWireNode.class))
                .computeIfAbsent(TestNode.class, same -> start(), TestNode.class);
    }

    private static TestNode start() {
        try {
            var directory = Files.createTempDirectory(Path.of("target"), "openwire");
            return new TestNode(
                    directory,
                    xml -> TestNode.withOpenWire(xml)
                            .replace(",OPENWIRE;", ",OPENWIRE,STOMP;")
                            .replace(
                                    "</broker-plugins>",
                                    "<broker-plugin class-name='" + QueueDeletingPlugin.class.getName()
                                            + "'/></broker-plugins>"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    InstanceDirectory home() {
        return node.home();
    }

    int port() {
        return node.port(Port.CORE);
    }

    /** Connects as an ActiveMQ Classic application does, with the given options in its URL. */
    Connection classic(String options) throws JMSException {
        return started(ClassicClient.at("failover:(tcp://127.0.0.1:" + port() + ")?" + options));
    }

    Connection core() throws JMSException {
        return started(new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port()));
    }

    /** Opens a Core connection for distributed transactions. */
    XAConnection xa() throws JMSException {
        return new ActiveMQXAConnectionFactory("tcp://127.0.0.1:" + port())
                .createXAConnection(CREDENTIAL.secretId(), CREDENTIAL.secretKey());
    }

    Connection amqp() throws JMSException {
        return started(new JmsConnectionFactory("amqp://127.0.0.1:" + port()));
    }

    URI cmqEndpoint() {
        return URI.create("http://127.0.0.1:" + node.port(Port.CMQ));
    }

    CmqClient cmq() {
        return new CmqClient(cmqEndpoint(), CREDENTIAL, CmqClientSettings.DEFAULT, node, new Random(1));
    }

    private static Connection started(ConnectionFactory factory) throws JMSException {
        var connection = factory.createConnection(CREDENTIAL.secretId(), CREDENTIAL.secretKey());
        connection.start();
        return connection;
    }
}
