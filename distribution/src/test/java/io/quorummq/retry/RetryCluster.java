/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.retry;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.model.RestClient;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** A cluster with all protocols on one port, and a user whose queues are on its own shard or, from {@code m} on, on another. */
final class RetryCluster implements AutoCloseable {
    private static final Credential LOGIN = new Credential("AKIDworker", "keyOfTheTestUser");

    final ShardedCluster nodes;

    RetryCluster(Path directory, int size, String addressSettings) throws IOException {
        nodes = new ShardedCluster(directory, size, 1);
        var labels =
                IntStream.rangeClosed(1, size).mapToObj(number -> "n" + number).toArray(String[]::new);
        for (var label : labels) {
            var editor = new BrokerXmlEditor(nodes.home(label).directory());
            editor.replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;");
            editor.replace("<address-settings>", "<address-settings> " + addressSettings);
        }
        nodes.start(labels);
        nodes.command(
                "credential",
                "add",
                LOGIN.secretId(),
                "--secret-key=" + LOGIN.secretKey(),
                "--role=quorummq-full-access");
    }

    RetryCluster spread() {
        nodes.command("shard", "split", "--tenant=default", "--from=m", "--spread");
        return this;
    }

    Worker.Site site() {
        var node = nodes.runningNodes().getFirst();
        return new Worker.Site(
                nodes.port(node, Port.CORE),
                new RestClient(URI.create("http://127.0.0.1:" + nodes.port(node, Port.CMQ)), LOGIN));
    }

    /** Creates a queue with a dead-letter queue of its own. */
    void create(String queue, String attributes) {
        command("queue create " + queue + "-dead");
        command("queue create " + queue + " deadLetterPolicy.queue=" + queue + "-dead " + attributes);
    }

    String command(String line) {
        return nodes.command(line.split(" "));
    }

    void send(String queue, List<String> bodies) throws JMSException {
        try (var connection = Worker.Library.QPID.connect(site().port(), LOGIN)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue(queue));
            for (var body : bodies) {
                producer.send(session.createTextMessage(body));
            }
            session.commit();
        }
    }

    ResponseRow call(String method, String path) throws Exception {
        return site().rest().call(method, path);
    }

    List<ResponseRow> deadLetters(String queue) throws Exception {
        return call("GET", "/queues/" + queue + "-dead/messages").rows("messages");
    }

    @Override
    public void close() {
        nodes.close();
    }
}
