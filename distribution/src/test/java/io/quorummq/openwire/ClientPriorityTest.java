/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.model.RestClient;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the acknowledgements of an OpenWire client in which urgent messages overtake prefetched ones. */
final class ClientPriorityTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private final String name = "priority-" + UUID.randomUUID();

    /**
     * In a script, "+4a" sends a message with priority 4, "4a" receives it, and "!4a" receives its dead letter.
     * A "fifo" client does not reorder, and a "range" client acknowledges the messages of a transaction together, as version 5.10 does.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            client      | +4a +4b +4c 4a 4b +9a 9a ack                  | 4c
            client      | +4a +4b +9a +4c 9a 4a ack                     | 4b 4c
            client      | +4a +4b +4c 4a +9a 9a 4b ack                  | 4c
            client      | +4a +4b 4a +6a +9a 9a 6a ack                  | 9a 4b
            client      | +4a +4b 4a +6a +9a +4c 9a 6a ack 4b ack       | 4c
            client      | +4a +4b 4a +9a 9a poison !4a !9a              | 4b
            client      | +4a +4b 4a +6a 6a +9a 9a poison !4a !9a 4b ack | 6a
            client fifo | +4a +4b +9a +9b 4a 4b 9a ack                  | 9b
            client fifo | +4a +4b +6a +9a +4c 4a 4b 6a ack 9a ack       | 4c
            local fifo  | +4a +4b +6a +9a 4a 4b 6a commit               | 9a
            client fifo | +4a +1a +5a +7a +7b 4a 1a 5a ack 7a 7b poison !7a !7b | 1a
            optimized   | +4a +4b 4a +9a 9a                             | 4b
            dups        | +4a +4b 4a +9a 9a +4c +4d 4b +9b +9c 9b       | 9c 4c 4d
            local       | +4a +4b 4a +9a 9a commit                      | 4b
            local fifo  | +4a +4b +6a +9a 4a 4b 6a rollback !4a !4b !6a | 9a
            local range | +4a +4b 4a +9a 9a commit                      | 4b
            local range | +4a +4b 4a +6a +9a 9a 6a commit               | 9a 4b
            xa          | +4a +4b +9a +4c start 9a 4a end               | 4b 4c
            xa range    | +4a +4b +9a +4c start 9a 4a end               | 4b 4c
            """)
    void messagesThatWereNotReceivedRemain(String mode, String script, String left) throws Exception {
        var rest = new RestClient(NODE.cmqEndpoint(), SharedOpenWireNode.CREDENTIAL);
        var hasDeadLetters = script.contains("!");
        if (hasDeadLetters) {
            rest.call("PUT", "/queues/" + name, Map.of("deadLetterPolicy", Map.of("maxReceiveCount", 1)));
        }
        try (var sender = NODE.classic("");
                var connection = connect(mode)) {
            connection.setClientID(name);
            connection.start();
            var sending = sender.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var session = switch (mode.split(" ", -1)[0]) {
                case "xa" -> ((XAConnection) connection).createXASession();
                case "local" -> connection.createSession(true, Session.SESSION_TRANSACTED);
                case "client" -> connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
                case "dups" -> connection.createSession(false, Session.DUPS_OK_ACKNOWLEDGE);
                default -> connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            };
            run(mode, script, session, sending);
            if (hasDeadLetters) {
                // The close counts for a message that an urgent one has overtaken.
                rest.call("PATCH", "/queues/" + name, Map.of("deadLetterPolicy", Map.of()));
            }
            session.close();

            // The response follows the acknowledgements and the release of the other messages.
            var checking = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var consumer = consumer(mode, checking);
            send(mode, sending, "0");
            var found = new ArrayList<String>();
            while (!found.contains("0")) {
                found.add(((TextMessage) consumer.receive(30_000)).getText());
            }
            assertThat(found).containsExactlyInAnyOrder((left + " 0").split(" ", -1));
        }
    }

    @Test
    void listenerThatThrowsDoesNotLeaveItsBatchUnacknowledged() throws Exception {
        try (var connection = connect("dups")) {
            connection.setClientID(name);
            connection.start();
            var sending = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var calls = new AtomicInteger();
            try (var session = connection.createSession(false, Session.DUPS_OK_ACKNOWLEDGE)) {
                consumer("dups", session).setMessageListener(message -> {
                    if (calls.incrementAndGet() == 2) {
                        throw new IllegalStateException("expected");
                    }
                });
                for (var text : List.of("4a", "4b", "4c", "4d", "4e")) {
                    send("dups", sending, text);
                }
                await().until(() -> calls.get() == 5);
            }
            send("dups", sending, "0");

            assertThat(((TextMessage) consumer("dups", sending).receive(30_000)).getText())
                    .isEqualTo("0");
        }
    }

    private static Connection connect(String mode) throws JMSException {
        var login = SharedOpenWireNode.CREDENTIAL;
        var url = "tcp://127.0.0.1:" + NODE.port() + "?jms.messagePrioritySupported=" + !mode.endsWith("fifo")
                + (mode.endsWith("range") ? "&wireFormat.version=10" : "")
                + "&jms.optimizeAcknowledge=" + mode.equals("optimized")
                + "&jms.optimizeAcknowledgeTimeOut=0&jms.prefetchPolicy.all=8"
                + "&jms.redeliveryPolicy.maximumRedeliveries=0&jms.redeliveryPolicy.preDispatchCheck=false";
        return mode.startsWith("xa")
                ? ClassicClient.xaAt(url + "&jms.xaAckMode=2").createXAConnection(login.secretId(), login.secretKey())
                : ClassicClient.at(url).createConnection(login.secretId(), login.secretKey());
    }

    /** The client batches the acknowledgements of DUPS_OK only for topics. */
    private MessageConsumer consumer(String mode, Session session) throws JMSException {
        return mode.equals("dups")
                ? session.createDurableSubscriber(session.createTopic(name), "all")
                : session.createConsumer(session.createQueue(name));
    }

    private void send(String mode, Session session, String text) throws JMSException {
        var message = session.createTextMessage(text);
        message.setJMSType(name + text);
        session.createProducer(mode.equals("dups") ? session.createTopic(name) : session.createQueue(name))
                .send(message, DeliveryMode.PERSISTENT, text.charAt(0) - '0', 0);
    }

    private void run(String mode, String script, Session session, Session sending) throws Exception {
        var consumer = consumer(mode, session);
        var classic = JmsNamespaceProxy.of(consumer);
        var prefetched = classic.getClass().getMethod("getMessageSize");
        if (mode.endsWith("range")) {
            var field = classic.getClass().getDeclaredField("transactedIndividualAck");
            field.setAccessible(true);
            field.set(classic, false);
        }
        var xid = new XidImpl(new byte[] {1}, 1, name.getBytes(UTF_8));
        TextMessage last = null;
        for (var step : script.split(" ", -1)) {
            if (step.startsWith("!")) {
                try (var dead = sending.createConsumer(
                        sending.createQueue("DLQ"), "JMSType = '" + name + step.substring(1) + "'")) {
                    assertThat(((TextMessage) dead.receive(30_000)).getText()).isEqualTo(step.substring(1));
                }
                continue;
            }
            switch (step.startsWith("+") ? "send" : step) {
                case "send" -> {
                    var before = (int) prefetched.invoke(classic);
                    send(mode, sending, step.substring(1));
                    await().pollInterval(Duration.ofMillis(5))
                            .atMost(Duration.ofMinutes(1))
                            .until(() -> (int) prefetched.invoke(classic) > before);
                }
                case "ack" -> Objects.requireNonNull(last).acknowledge();
                case "poison" -> session.recover();
                case "rollback" -> session.rollback();
                case "commit" -> session.commit();
                case "start" -> ((XASession) session).getXAResource().start(xid, XAResource.TMNOFLAGS);
                case "end" -> {
                    var resource = ((XASession) session).getXAResource();
                    resource.end(xid, XAResource.TMSUCCESS);
                    resource.commit(xid, true);
                }
                default -> {
                    last = (TextMessage) consumer.receive(30_000);
                    assertThat(last.getText()).isEqualTo(step);
                }
            }
        }
    }
}
