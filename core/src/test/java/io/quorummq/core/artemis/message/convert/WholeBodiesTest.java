/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.CORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.SmallDisk;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.storage.DiskLimit;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.apache.activemq.artemis.core.paging.impl.PagingManagerImpl;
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
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
    void largerBodyThatWasNotReadBecomesADeadLetter(int mode) throws Exception {
        try (var clients = new ProtocolTestClients(engine)) {
            var body = send(clients.connection(CORE), WholeBodies.BYTES_MAX + 1);

            receiveAndClose(clients.connection(CORE), mode);

            try (var session = clients.session(CORE)) {
                var letter = session.createConsumer(session.createQueue("DLQ")).receive(20_000);
                assertThat(letter.getStringProperty("_AMQ_DEAD_LETTER_REASON")).contains("before it had read the body");
                assertThat(Arrays.equals(letter.getBody(byte[].class), body)).isTrue();
            }
        }
    }

    @Test
    void bodyThatWasNotReadIsKeptBelowTheDiskLimit() throws Exception {
        assumeTrue(TestEngine.usesLocalStorage());
        try (var clients = new ProtocolTestClients(engine)) {
            var body = send(clients.connection(CORE), WholeBodies.BYTES_MAX + 1);
            SmallDisk.of(engine).leave(-DiskLimit.DEFAULT_FREE_BYTES / 2);
            setDiskFull(true);

            try {
                receiveAndClose(clients.connection(CORE), Session.AUTO_ACKNOWLEDGE);
            } finally {
                // A dead letter from another shard waits in its outbox until there is room.
                SmallDisk.of(engine).leave(DiskLimit.DEFAULT_FREE_BYTES);
                setDiskFull(false);
            }

            try (var session = clients.session(CORE)) {
                var letter = session.createConsumer(session.createQueue("DLQ")).receive(60_000);
                assertThat(letter).isNotNull();
                assertThat(Arrays.equals(letter.getBody(byte[].class), body)).isTrue();
            }
        }
    }

    /** Does what the periodic check of the disk would. */
    private static void setDiskFull(boolean isFull) throws ReflectiveOperationException {
        var setter = PagingManagerImpl.class.getDeclaredMethod("setDiskFull", boolean.class);
        setter.setAccessible(true);
        setter.invoke(engine.server().getPagingManager(), isFull);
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
