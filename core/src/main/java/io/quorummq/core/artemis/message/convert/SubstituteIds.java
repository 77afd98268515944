/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.OpenWire;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageIdHelper;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPIllegalStateException;
import org.apache.activemq.artemis.utils.UUID;
import org.apache.activemq.artemis.utils.UUIDGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a substitute id that a client sends on. Each substitute is derived from the producer's id, which travels with it
 * in a property, so an id that the forwarder has chosen is never taken for one.
 */
public final class SubstituteIds {
    private static final SimpleString CLASSIC_ID = SimpleString.of(OpenWire.MESSAGE_ID);
    private static final SimpleString AMQP_ID = SimpleString.of("NATIVE_MESSAGE_ID");
    private static final String PREFIX = "ID:";
    private static final int UUID_CHARACTERS = 36;

    private SubstituteIds() {}

    /** Sets the substitute of a message from an ActiveMQ Classic client. Artemis' own could not be recognized. */
    public static void assignToClassic(Message message) {
        var sent = message.getObjectProperty(CLASSIC_ID);
        if (sent != null) {
            message.setUserID(RequestIdTranslator.substituteFor(sent.toString()));
        }
    }

    /** Gives the message of a Core API client a new id if it has a substitute. */
    public static void renew(CoreMessage message) {
        var id = message.getUserID();
        if (id != null
                && (id.equals(ofClassic(message.getObjectProperty(CLASSIC_ID)))
                        || id.equals(ofAmqp(message.getObjectProperty(AMQP_ID))))) {
            message.setUserID(UUIDGenerator.getInstance().generateUUID());
            message.messageChanged();
        }
    }

    /** Does the same for an AMQP client. It leaves a malformed message to the step that rejects it. */
    public static void renew(AMQPMessage message) {
        try {
            message.getTimestamp(); // Decodes the properties.
            var fields = AMQPMessageBrokerAccessor.getCurrentProperties(message);
            if (fields == null
                    || !(fields.getMessageId() instanceof String id)
                    || id.length() != PREFIX.length() + UUID_CHARACTERS
                    || !id.equals(PREFIX + ofClassic(message.getObjectProperty(OpenWire.MESSAGE_ID)))) {
                return;
            }
            fields.setMessageId(PREFIX + UUIDGenerator.getInstance().generateUUID());
        } catch (RuntimeException | StackOverflowError malformed) {
            return;
        }
        MessageEncoding.update(message);
    }

    private static @Nullable UUID ofClassic(@Nullable Object sent) {
        return sent == null ? null : RequestIdTranslator.substituteFor(sent.toString());
    }

    private static @Nullable UUID ofAmqp(@Nullable Object sent) {
        try {
            return sent == null
                    ? null
                    : RequestIdTranslator.substituteFor(AMQPMessageIdHelper.INSTANCE.toIdObject(sent.toString()));
        } catch (ActiveMQAMQPIllegalStateException notAnId) {
            return null;
        }
    }
}
