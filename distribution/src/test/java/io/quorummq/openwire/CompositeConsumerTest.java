/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests acknowledgements that cover several queues of an OpenWire consumer of {@code a,b,c}. */
final class CompositeConsumerTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private final String name = "composite-" + UUID.randomUUID();
    private final List<String> queues = List.of(name + "a", name + "b", name + "c");
    private final String composite = String.join(",", queues);
    private final Set<String> unreceived = new HashSet<>();

    @BeforeEach
    void fillQueues() {
        try (var cmq = NODE.cmq()) {
            for (var queue : queues) {
                var bodies = List.of(queue + 1, queue + 2, queue + 3, queue + 4);
                cmq.createQueue(queue, Map.of()).join();
                cmq.batchSendMessage(queue, bodies, Duration.ZERO).join();
                unreceived.addAll(bodies);
            }
        }
    }

    @Test
    void clientAcknowledgementCoversAllQueues() throws Exception {
        try (var connection = NODE.classic("")) {
            var session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
            receive(session.createConsumer(session.createQueue(composite)), 9).acknowledge();
        }
        assertOnlyUnreceivedMessagesRemain();
    }

    @Test
    void commitAfterARollbackCoversAllQueues() throws Exception {
        try (var connection = NODE.classic("jms.redeliveryPolicy.initialRedeliveryDelay=0")) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(composite));
            receive(consumer, 6);
            session.rollback();
            receive(consumer, 9);
            session.commit();
        }
        assertOnlyUnreceivedMessagesRemain();
    }

    @ParameterizedTest
    @CsvSource({"5, 5, false", "12, 3, true"})
    void resumedXaBranchCoversAllQueues(int before, int after, boolean sendsCopies) throws Exception {
        var login = SharedOpenWireNode.CREDENTIAL;
        try (var connection = ClassicClient.xaAt("tcp://127.0.0.1:" + NODE.port())
                .createXAConnection(login.secretId(), login.secretKey())) {
            connection.start();
            var session = connection.createXASession();
            var consumer = session.createConsumer(session.createQueue(composite));
            var resource = session.getXAResource();
            var xid = new XidImpl(new byte[] {1}, 1, name.getBytes(UTF_8));
            resource.start(xid, XAResource.TMNOFLAGS);
            receive(consumer, before);
            resource.end(xid, XAResource.TMSUSPEND);
            if (sendsCopies) {
                try (var sender = NODE.classic("")) {
                    var sending = sender.createSession(false, Session.AUTO_ACKNOWLEDGE);
                    sending.createProducer(sending.createQueue(composite)).send(sending.createTextMessage("copy"));
                }
            }
            resource.start(xid, XAResource.TMRESUME);
            receive(consumer, after);
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);
            resource.commit(xid, false);
        }
        assertOnlyUnreceivedMessagesRemain();
    }

    /** Returns the last message. */
    private TextMessage receive(MessageConsumer consumer, int count) throws JMSException {
        var message = (TextMessage) consumer.receive(30_000);
        unreceived.remove(message.getText());
        return count == 1 ? message : receive(consumer, count - 1);
    }

    private void assertOnlyUnreceivedMessagesRemain() {
        var left = new ArrayList<String>();
        try (var cmq = NODE.cmq()) {
            for (var queue : queues) {
                var counts = await().atMost(Duration.ofMinutes(1))
                        .until(() -> cmq.queueAttributes(queue).join(), now -> now.inactiveMessages() == 0);
                if (counts.activeMessages() > 0) {
                    cmq.batchReceiveMessage(queue, 4, Duration.ZERO)
                            .join()
                            .forEach(message -> left.add(message.body()));
                }
            }
        }
        assertThat(left).containsExactlyInAnyOrderElementsOf(unreceived);
    }
}
