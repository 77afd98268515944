/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import io.netty.buffer.ByteBuf;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.core.message.impl.CoreMessagePersister;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessagePersister;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessagePersisterV2;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageMetadataPersister;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersister;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersisterV4;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMetadataDecodingState;
import org.apache.activemq.artemis.utils.DataConstants;

/**
 * Checks that the stored form of a message has as many bytes as it declares. Artemis allocates them before it reads them, and a
 * record may come from a user, in an import or embedded in a core message.
 */
public final class RecordLengthValidator {
    private static final String RECORD = "the message";

    private static final AMQPMessageMetadataPersister METADATA = new AMQPMessageMetadataPersister() {
        @Override
        protected void onMapReadByteArray(short key, ActiveMQBuffer value, AMQPMetadataDecodingState unused) {
            if (key == KEY_EXTRA_PROPERTIES) {
                CoreEncodingValidator.map(value.byteBuf(), RECORD);
            }
        }
    };

    private RecordLengthValidator() {}

    /** Throws an unchecked exception if the record of this persister is too short. The buffer's position is unchanged. */
    public static void check(byte persister, ActiveMQBuffer record) {
        var start = record.readerIndex();
        var in = record.byteBuf();
        try {
            switch (persister) {
                case CoreMessagePersister.ID -> CoreEncodingValidator.bytes(afterAddress(in, Long.BYTES), RECORD);
                case AMQPMessagePersister.ID -> CoreEncodingValidator.bytes(afterAddress(in, 2 * Long.BYTES), RECORD);
                case AMQPLargeMessagePersister.ID -> extraProperties(afterAddress(in, 2 * Long.BYTES + 1));
                case AMQPLargeMessagePersisterV2.ID -> METADATA.decode(record, new AMQPMetadataDecodingState());
                case AMQPMessagePersisterV4.ID -> {
                    METADATA.decode(record, new AMQPMetadataDecodingState());
                    CoreEncodingValidator.bytes(in, RECORD);
                }
                default -> {
                    CoreEncodingValidator.bytes(afterAddress(in, 2 * Long.BYTES), RECORD);
                    extraProperties(in);
                }
            }
        } finally {
            record.readerIndex(start);
        }
    }

    private static ByteBuf afterAddress(ByteBuf in, int bytesBefore) {
        if (in.skipBytes(bytesBefore).readByte() != DataConstants.NULL) {
            CoreEncodingValidator.bytes(in, RECORD);
        }
        return in;
    }

    private static void extraProperties(ByteBuf in) {
        if (in.readInt() != 0) {
            CoreEncodingValidator.map(in, RECORD);
        }
    }
}
