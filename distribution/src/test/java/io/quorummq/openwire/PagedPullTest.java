/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.queues.TestNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a client that pulls is not told that a queue is empty while messages wait on its pages. */
@LongGroup.Limits
final class PagedPullTest {
    private static final int MESSAGES = 250;

    /** Reading one message at a time keeps the next one on its page when the pull arrives. */
    private static final String PAGING = "<address-setting match=\"paged.#\"><max-size-bytes>0</max-size-bytes>"
            + "<page-size-bytes>10K</page-size-bytes><prefetch-page-messages>1</prefetch-page-messages>"
            + "</address-setting></address-settings>";

    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new TestNode(directory, xml -> TestNode.withOpenWire(xml).replace("</address-settings>", PAGING));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    private static ConnectionFactory pulling(String library) {
        var address = "127.0.0.1:" + node.port(Port.CORE);
        return switch (library) {
            case "classic" -> ClassicClient.at("tcp://" + address + "?jms.prefetchPolicy.all=0");
            case "core" -> new ActiveMQConnectionFactory("tcp://" + address + "?consumerWindowSize=0");
            default -> new JmsConnectionFactory("amqp://" + address + "?jms.prefetchPolicy.all=0");
        };
    }

    @ParameterizedTest
    @CsvSource({"classic", "core", "qpid"})
    void batchJobGetsTheWholeBacklog(String library) throws JMSException {
        try (var connection =
                pulling(library).createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
            connection.start();
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var queue = session.createQueue("paged." + library);
            var producer = session.createProducer(queue);
            for (var i = 0; i < MESSAGES; i++) {
                producer.send(session.createTextMessage("x".repeat(500)));
            }
            session.commit();

            var consumer = session.createConsumer(queue);
            var received = consumer.receive(20_000) == null ? 0 : 1;
            while (consumer.receiveNoWait() != null) {
                received++;
            }
            session.commit();

            assertThat(received).isEqualTo(MESSAGES);
        }
    }
}
