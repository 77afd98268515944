/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.testing.RemoteMode;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** A node that is shared by tests that each use their own tenants. */
final class SharedTenantNode implements AutoCloseable {
    static final String KEY = "keyOfTheTestUser";
    static final long PATIENCE = 20_000;

    final TestNode node;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();

    /** The JMS client libraries. */
    enum Jms {
        AMQP,
        CORE,
        OPENWIRE
    }

    SharedTenantNode(Path directory, UnaryOperator<String> brokerXml) throws IOException {
        node = new TestNode(
                directory,
                xml -> brokerXml
                        .apply(xml)
                        .replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,STOMP,MQTT,OPENWIRE;"));
    }

    /** Runs an operator command and returns its error output, or an empty string on success. */
    String errorOf(String words) {
        return node.errorOf(words);
    }

    void command(String words) {
        node.command(words);
    }

    /** Creates a tenant with the given limits and returns a user of that tenant. */
    User tenant(String limits) {
        var name = "t" + numbers.incrementAndGet();
        command("tenant create " + name + " " + limits);
        if (node.isRemote()) {
            node.splitOffLogins(name);
        }
        return user(name, "");
    }

    User user(String tenant, String options) {
        var id = "AKID" + numbers.incrementAndGet();
        var near = node.isRemote() ? " --near=" + RemoteMode.UNUSED_PREFIX : "";
        var grant = options.matches(".*--(role|send|consume).*") ? "" : " --role=quorummq-full-access";
        command("credential add " + id + " --secret-key=" + KEY + " --tenant=" + tenant + near + grant + " " + options);
        return new User(tenant, id);
    }

    /** Receives the next message and returns its text. */
    static String text(MessageConsumer consumer) throws JMSException {
        return ((TextMessage) consumer.receive(PATIENCE)).getText();
    }

    void closeClients() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Override
    public void close() {
        node.close();
    }

    final class User {
        final String tenant;
        final String id;

        User(String tenant, String id) {
            this.tenant = tenant;
            this.id = id;
        }

        String address(String name) {
            return tenant + "." + name;
        }

        /**
         * Calls a CMQ action as this user.
         *
         * @param words the action, followed by its parameters as {@code name=value}
         */
        ResponseRow call(String words) {
            var all = List.of(words.split(" "));
            try (var cmq = CmqClient.blocking(
                    URI.create("http://127.0.0.1:" + node.port(Port.CMQ)),
                    new Credential(id, KEY),
                    node,
                    new SecureRandom())) {
                return cmq.callAndWait(
                        all.get(0),
                        all.stream()
                                .skip(1)
                                .map(word -> word.split("=", 2))
                                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
            }
        }

        /** Calls a CMQ action and returns {@code ok} or the error codes, such as {@code 4440/10100}. */
        String outcome(String words) {
            try {
                call(words);
                return "ok";
            } catch (CompletionException e) {
                if (e.getCause() instanceof CmqErrorResponseException refusal) {
                    return refusal.code() + "/" + refusal.moduleCode();
                }
                throw e;
            }
        }

        List<String> list(String words, String list, String member) {
            return call(words).rows(list).stream().map(row -> row.text(member)).toList();
        }

        Connection connect(Jms client) throws JMSException {
            var at = "://127.0.0.1:" + node.port(Port.CORE);
            ConnectionFactory factory = switch (client) {
                case AMQP -> new JmsConnectionFactory("amqp" + at);
                case CORE -> new ActiveMQConnectionFactory("tcp" + at);
                case OPENWIRE -> ClassicClient.at("tcp" + at + "?jms.watchTopicAdvisories=false");
            };
            var connection = factory.createConnection(id, KEY);
            opened.push(connection);
            return connection;
        }

        Session session(Jms client) throws JMSException {
            return started(connect(client));
        }

        Session session(Jms client, String clientId) throws JMSException {
            var connection = connect(client);
            connection.setClientID(clientId);
            return started(connection);
        }

        private Session started(Connection connection) throws JMSException {
            connection.start();
            return connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        }
    }
}
