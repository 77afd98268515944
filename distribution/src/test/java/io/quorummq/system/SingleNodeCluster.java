/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.localcluster.NodeDisk;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** A single-node cluster that can be killed and restarted, with clients for each protocol. */
final class SingleNodeCluster implements AutoCloseable {
    private final LocalCluster cluster;
    private final LocalNode node;

    private SingleNodeCluster(LocalCluster cluster) {
        this.cluster = cluster;
        this.node = cluster.nodes().get(0);
    }

    /** Creates a node below the given directory without starting it. */
    static SingleNodeCluster in(Path directory) throws Exception {
        return of(TestCluster.in(directory, ""));
    }

    /** Creates a node with the settings of the given cluster without starting it. */
    static SingleNodeCluster of(TestCluster cluster) throws Exception {
        return new SingleNodeCluster(new TestCluster(cluster.settings().withNodes(1)).create());
    }

    /** Starts the node and returns once it is serving. */
    SingleNodeCluster start() throws Exception {
        node.start();
        cluster.awaitHealthy(TestCluster.PATIENCE);
        return this;
    }

    /** Edits the node's configuration. The change takes effect at the next start. */
    void configure(String pattern, String replacement) throws IOException {
        new BrokerXmlEditor(node.home()).replace(pattern, replacement);
    }

    /** Returns the connection details for clients. */
    ClusterEndpoints access() {
        return cluster.access();
    }

    NodeCommandResult command(String... words) throws Exception {
        return node.command(words);
    }

    Credential credential() {
        return access().credential();
    }

    /** Returns the host and port of one of the node's endpoints. */
    String at(Port port) {
        return node.at(port);
    }

    int port(Port port) {
        return Integer.parseInt(at(port).substring(at(port).indexOf(':') + 1));
    }

    CmqClient cmq() {
        return cluster.cmq(node);
    }

    /** Returns a started connection of the Artemis client. */
    Connection core() throws JMSException {
        return started(new ActiveMQConnectionFactory("tcp://" + at(Port.CORE)));
    }

    /** Returns a started Qpid JMS connection. */
    Connection amqp() throws JMSException {
        return started(new JmsConnectionFactory("amqp://" + at(Port.AMQP)));
    }

    private Connection started(ConnectionFactory factory) throws JMSException {
        var connection =
                factory.createConnection(credential().secretId(), credential().secretKey());
        connection.start();
        return connection;
    }

    /** Returns the sum of all metric samples whose lines start with the given prefix. */
    double metric(String beginning) throws IOException {
        return node.metric(beginning);
    }

    Path home() {
        return node.home();
    }

    NodeDisk disk() {
        return node.disk();
    }

    /** Returns everything that the node has printed, including its log. */
    String output() {
        return node.output();
    }

    boolean isAlive() {
        return node.isAlive();
    }

    long pid() {
        return node.pid();
    }

    /** Kills the node like {@code kill -9}. */
    void kill() {
        node.kill();
    }

    /** Stops the node like {@code kill} and returns its exit code. */
    int stop() throws InterruptedException {
        node.terminate();
        return awaitEnd();
    }

    /** Waits for the node to exit on its own and returns its exit code. */
    int awaitEnd() throws InterruptedException {
        return node.awaitExit(TestCluster.PATIENCE);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
