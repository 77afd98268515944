/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an OpenWire consumer whose session starts or resumes an XA branch before its last one is complete. */
final class SuspendedXaTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    /**
     * In a script, a letter selects a branch, a number receives that message, "fails" is a commit that rolls back, "rejected" is a
     * send that the broker rejects, and "other" is a branch of another session.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            A start 1 suspend resume 2 end commit                                        | 3 4
            A start 1 suspend resume 2 suspend resume 3 end commit                       | 4
            A start 1 end join 2 3 end commit                                            | 4
            A start 1 suspend resume end commit B start 2 end commit                     | 3 4
            A start 1 suspend B start 2 end commit A resume 3 end commit                 | 4
            A start 1 end B start 2 end commit A rollback                                | 1 3 4
            A start 1 suspend resume 2 end rollback B start 1 2 3 end commit             | 4
            A start 1 end rollback B start 1 2 end commit                                | 3 4
            A start 1 suspend resume end rollback B start 2 end fails C start 1 end commit | 2 3 4
            A start 1 suspend resume end commit B start 2 end rollback C start 1 end fails | 2 3 4
            A start 1 suspend resume end commit B start 2 end other rollback C start 1 2 3 end fails | 2 3 4
            A start 1 rejected end fails B start 1 2 3 end commit                        | 4
            """)
    void queueKeepsExactlyTheMessagesThatNoCommittedBranchReceived(String script, String left) throws Exception {
        var queue = "xa-" + UUID.randomUUID();
        var login = SharedOpenWireNode.CREDENTIAL;
        var factory =
                ClassicClient.xaAt("tcp://127.0.0.1:" + NODE.port() + "?jms.redeliveryPolicy.initialRedeliveryDelay=0");
        try (var cmq = NODE.cmq()) {
            cmq.createQueue(queue, Map.of()).join();
            cmq.batchSendMessage(queue, List.of("1", "2", "3", "4"), Duration.ZERO)
                    .join();

            try (var connection = factory.createXAConnection(login.secretId(), login.secretKey())) {
                connection.start();
                run(script, queue, connection);
            }

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> cmq.queueAttributes(queue).join().inactiveMessages() == 0);
            assertThat(cmq.batchReceiveMessage(queue, 4, Duration.ZERO).join())
                    .extracting(message -> message.body())
                    .containsExactlyInAnyOrder(left.split(" "));
        }
    }

    private static void run(String script, String queue, XAConnection connection) throws Exception {
        var session = connection.createXASession();
        var resource = session.getXAResource();
        var consumer = session.createConsumer(session.createQueue(queue));
        var branch = "";
        for (var step : script.split(" ", -1)) {
            Xid xid = new XidImpl(branch.getBytes(UTF_8), 1, queue.getBytes(UTF_8));
            switch (step) {
                case "A", "B", "C" -> branch = step;
                case "start" -> resource.start(xid, XAResource.TMNOFLAGS);
                case "resume" -> resource.start(xid, XAResource.TMRESUME);
                case "join" -> resource.start(xid, XAResource.TMJOIN);
                case "suspend" -> resource.end(xid, XAResource.TMSUSPEND);
                case "end" -> resource.end(xid, XAResource.TMSUCCESS);
                case "rollback" -> resource.rollback(xid);
                case "commit" -> {
                    resource.prepare(xid);
                    resource.commit(xid, false);
                }
                case "other" -> {
                    var other = connection.createXASession().getXAResource();
                    var id = new XidImpl(step.getBytes(UTF_8), 1, queue.getBytes(UTF_8));
                    other.start(id, XAResource.TMNOFLAGS);
                    other.end(id, XAResource.TMSUCCESS);
                    other.commit(id, true);
                }
                case "rejected" -> {
                    var message = session.createMessage();
                    message.setStringProperty("AMQ_SCHEDULED_CRON", "* * * * *");
                    session.createProducer(session.createQueue(queue)).send(message);
                }
                case "fails" ->
                    assertThatThrownBy(() -> resource.commit(xid, true))
                            .isInstanceOfSatisfying(
                                    XAException.class,
                                    e -> assertThat(e.errorCode).isEqualTo(XAException.XA_RBROLLBACK));
                default ->
                    assertThat(((TextMessage) consumer.receive(30_000)).getText())
                            .isEqualTo(step);
            }
        }
    }
}
