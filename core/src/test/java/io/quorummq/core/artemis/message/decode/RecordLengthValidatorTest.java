/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorummq.core.artemis.message.unreadable.MessageRecords;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.Persister;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersister;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersisterV2;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersisterV3;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersisterV4;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.ProtonProtocolManagerFactory;
import org.apache.activemq.artemis.spi.core.protocol.MessagePersister;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A core client can embed the stored form of a message, which the broker then decodes. */
final class RecordLengthValidatorTest {
    @BeforeAll
    static void install() {
        MessageRecords.install();
        Stream.of(new ProtonProtocolManagerFactory().getPersister()).forEach(MessagePersister::registerPersister);
    }

    static Stream<Persister<Message>> persisters() {
        return Stream.of(
                AMQPMessagePersister.getInstance(),
                AMQPMessagePersisterV2.getInstance(),
                AMQPMessagePersisterV3.getInstance(),
                AMQPMessagePersisterV4.getInstance());
    }

    @ParameterizedTest
    @MethodSource("persisters")
    void noLengthInARecordMakesTheBrokerAllocateMoreThanItHas(Persister<Message> persister) {
        var message = AMQPStandardMessage.createMessage(
                1, 0, null, null, null, null, null, null, null, new AmqpValue("body"));
        message.setAddress("orders").putExtraBytesProperty(SimpleString.of("extra"), new byte[3]);
        var record = ActiveMQBuffers.dynamicBuffer(0);
        persister.encode(record, message);
        assertThat(MessagePersister.getInstance()
                        .decode(record.copy(), null, null)
                        .getAddress())
                .isEqualTo("orders");

        for (var position = 1; position + Integer.BYTES <= record.writerIndex(); position++) {
            var damaged = record.copy();
            damaged.setInt(position, Integer.MAX_VALUE);
            assertThat(
                            catchThrowable(() -> MessagePersister.getInstance().decode(damaged, null, null))
                                    instanceof OutOfMemoryError)
                    .as("out of memory for the length at byte %d", position)
                    .isFalse();
        }
    }
}
