/* SPDX-License-Identifier: Apache-2.0 */
import io.quorummq.jms.QuorumMqConnectionFactory;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Runs one client for each JMS library, as FailoverClients describes. The arguments are pairs of a name and a URL. Each
 * client keeps its first connection, so only the library can reconnect.
 */
public class JmsClients {
    public static void main(String[] arguments) throws Exception {
        for (var i = 0; i < arguments.length; i += 2) {
            var name = arguments[i];
            var factory = factory(name, arguments[i + 1]);
            new Thread(() -> run(name, factory), name).start();
        }
        System.in.read();
        Runtime.getRuntime().halt(0);
    }

    private static ConnectionFactory factory(String name, String url) {
        return switch (name) {
            case "artemis" -> new ActiveMQConnectionFactory(url);
            case "qpid" -> new JmsConnectionFactory(url);
            case "adapter" -> new QuorumMqConnectionFactory(url);
            case "classic" -> ClassicClient.at(url);
            default -> throw new IllegalArgumentException("unknown client " + name);
        };
    }

    private static void run(String name, ConnectionFactory factory) {
        try {
            var connection =
                    factory.createConnection(System.getenv("QUORUMMQ_SECRET_ID"), System.getenv("QUORUMMQ_SECRET_KEY"));
            listen(name, connection);
            connection.start();
            send(name, connection);
        } catch (JMSException | InterruptedException e) {
            System.out.println("error " + name + " " + e);
        }
    }

    private static void listen(String name, Connection connection) throws JMSException {
        var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        session.createConsumer(session.createQueue(name)).setMessageListener(message -> {
            try {
                System.out.println("received " + ((TextMessage) message).getText());
            } catch (JMSException e) {
                System.out.println("error " + name + " " + e);
            }
        });
    }

    private static void send(String name, Connection connection) throws JMSException, InterruptedException {
        var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        var own = session.createProducer(session.createQueue(name));
        var backlog = session.createProducer(session.createQueue("backlog"));
        for (var number = 0; ; number++) {
            var body = name + " " + number;
            try {
                (number % 2 == 0 ? own : backlog).send(session.createTextMessage(body));
                System.out.println("confirmed " + body);
            } catch (JMSException | RuntimeException e) {
                System.out.println("error " + name + " " + e);
            }
            Thread.sleep(100);
        }
    }
}
