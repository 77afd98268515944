/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static io.quorummq.core.artemis.engine.TestEngine.CREDENTIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorummq.core.artemis.engine.SmallDisk;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.storage.DiskLimit;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.api.jms.ActiveMQJMSConstants;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no large body is lost if the core client closes its consumer first, as {@code JmsTemplate} does. */
@ResourceLock("WholeBodiesTest") // RemoteModeTest runs this class too, and would replace its engine.
public final class WholeBodiesTest {
    private static final int STREAMED_BYTES = WholeBodies.BYTES_MAX + 1;

    private static TestEngine engine;

    @BeforeAll
    static void start(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
    }

    @AfterEach
    void leavesNothingBehind() {
        await().until(() -> engine.largeBodies().isEmpty());
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    @ParameterizedTest
    @CsvSource({"150000, false", "500000, true", WholeBodies.BYTES_MAX + ", false"})
    void bodyIsReadableAfterItsConsumerHasClosed(int bytes, boolean isCompressed) throws Exception {
        try (var connection = isCompressed ? engine.compressingCore() : engine.core()) {
            var body = send(connection, bytes);

            var received = receiveAndClose(connection, Session.AUTO_ACKNOWLEDGE);

            assertThat(Arrays.equals(received.getBody(byte[].class), body)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED, ActiveMQJMSConstants.PRE_ACKNOWLEDGE})
    void largerBodyThatWasNotReadBecomesADeadLetter(int mode) throws Exception {
        try (var connection = engine.core()) {
            var body = send(connection, STREAMED_BYTES);

            receiveAndClose(connection, mode);

            assertDeadLetter(connection, body);
        }
    }

    @Test
    void rollbackThatEndsTheStreamOfACommittedMessageLeavesADeadLetter() throws Exception {
        try (var connection = engine.core()) {
            var body = send(connection, STREAMED_BYTES);
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            assertThat(receive(session, "files")).isNotNull();
            session.commit();

            session.rollback();

            assertDeadLetter(connection, body);
        }
    }

    @Test
    void bodyThatWasNotReadStaysInItsQueueIfTheDiskIsFull() throws Exception {
        assumeTrue(TestEngine.usesLocalStorage());
        try (var connection = engine.core()) {
            var body = send(connection, STREAMED_BYTES);
            var disk = SmallDisk.of(engine);
            disk.leave(-DiskLimit.DEFAULT_FREE_BYTES);

            try {
                receiveAndClose(connection, Session.AUTO_ACKNOWLEDGE);
            } finally {
                disk.leave(DiskLimit.DEFAULT_FREE_BYTES);
            }

            assertBody(receive(connection.createSession(), "files"), body);
        }
    }

    @Test
    void acknowledgementTakesEffectOnlyWhenTheBodyHasBeenSent() throws Exception {
        try (var connection = engine.core()) {
            var body = send(connection, STREAMED_BYTES);
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var message = receive(session, "files");
            var queue = engine.gate("files");
            var acknowledged = queue.getMessagesAcknowledged();

            session.commit();

            // A new leader would therefore still have the message.
            assertThat(queue.getMessagesAcknowledged()).isEqualTo(acknowledged);
            assertThat(queue.getMessageCount()).isOne();
            assertBody(message, body);
            await().until(() -> queue.getMessagesAcknowledged() == acknowledged + 1);
        }
    }

    @Test
    void earlyAcknowledgementIsPartOfItsTransaction() throws Exception {
        var factory = new ActiveMQXAConnectionFactory("tcp://127.0.0.1:" + engine.port() + "?transactionBatchSize=0");
        try (var producer = engine.core();
                var connection = factory.createXAConnection(CREDENTIAL.secretId(), CREDENTIAL.secretKey())) {
            connection.start();
            var body = send(producer, STREAMED_BYTES);
            var session = connection.createXASession();
            var branches = session.getXAResource();
            var rolledBack = new XidImpl(new byte[] {1}, 1, new byte[] {1});
            branches.start(rolledBack, XAResource.TMNOFLAGS);
            try (var consumer = session.createConsumer(session.createQueue("files"))) {
                assertThat(consumer.receive(60_000)).isNotNull();
            }
            branches.end(rolledBack, XAResource.TMSUCCESS);
            branches.rollback(rolledBack);
            var xid = new XidImpl(new byte[] {1}, 1, new byte[] {2});
            branches.start(xid, XAResource.TMNOFLAGS);
            assertBody(receive(session, "files"), body);
            branches.end(xid, XAResource.TMSUCCESS);
            var attempts = engine.gate("files").getAcknowledgeAttempts();

            branches.prepare(xid);

            assertThat(engine.gate("files").getAcknowledgeAttempts()).isEqualTo(attempts + 1);
            branches.commit(xid, false);
        }
    }

    private static void assertDeadLetter(Connection connection, byte[] body) throws JMSException {
        var letter = receive(connection.createSession(), "DLQ");
        assertBody(letter, body);
        assertThat(letter.getStringProperty("_AMQ_DEAD_LETTER_REASON")).contains("before it had read the body");
    }

    private static void assertBody(Message message, byte[] body) throws JMSException {
        assertThat(message).isNotNull();
        assertThat(Arrays.equals(message.getBody(byte[].class), body)).isTrue();
    }

    private static Message receive(Session session, String queue) throws JMSException {
        return session.createConsumer(session.createQueue(queue)).receive(60_000);
    }

    private static byte[] send(Connection connection, int bytes) throws JMSException {
        var body = new byte[bytes];
        new Random(bytes).nextBytes(body);
        try (var session = connection.createSession()) {
            var message = session.createBytesMessage();
            message.writeBytes(body);
            session.createProducer(session.createQueue("files")).send(message);
        }
        return body;
    }

    private static BytesMessage receiveAndClose(Connection connection, int mode) throws JMSException {
        try (var session = connection.createSession(mode);
                var consumer = session.createConsumer(session.createQueue("files"))) {
            var message = (BytesMessage) consumer.receive(20_000);
            if (session.getTransacted()) {
                session.commit();
            }
            return message;
        }
    }
}
