/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.unreadable;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.core.persistence.PersisterIDs;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersisterV4;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the records in which AMQP messages are stored and received. */
final class MessageRecordsTest {
    private static final byte[] DURABLE_TEXT = HexFormat.of().parseHex("005370c0020141" + "005377a10178");

    @BeforeAll
    static void install() {
        MessageRecords.install();
    }

    @Test
    void messagesAreStoredInRecordsThatEveryReleaseReads() {
        assertThat(new AMQPStandardMessage(0, DURABLE_TEXT, null).getPersister().getID())
                .isEqualTo(PersisterIDs.AMQPMessagePersisterV3_ID);
        assertThat(new AMQPLargeMessage(1, 0, null, null, null).getPersister().getID())
                .isEqualTo(PersisterIDs.AMQPLargeMessagePersister_ID);
    }

    @Test
    void sizeEstimateOfABridgeIsIgnored() {
        var understated = new AMQPStandardMessage(0, DURABLE_TEXT, null) {
            @Override
            public synchronized int getMemoryEstimate() {
                return 1;
            }
        };
        var record = ActiveMQBuffers.dynamicBuffer(100);
        AMQPMessagePersisterV4.getInstance().encode(record, understated);
        record.skipBytes(1);

        var received = AMQPMessagePersisterV4.getInstance().decode(record, null, null);

        assertThat(received.isDurable()).isTrue();
        assertThat(received.getMemoryEstimate())
                .isEqualTo(new AMQPStandardMessage(0, DURABLE_TEXT, null).getMemoryEstimate());
    }
}
