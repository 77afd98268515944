/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.MessageEncoding;
import java.io.IOException;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;

/**
 * Preserves the delivery mode of non-persistent messages that the broker stores anyway. The engine treats them as
 * durable, but consumers see the mode that they were sent with.
 */
public final class DeliveryModes {
    /**
     * The property that marks a message that was sent as non-persistent. Artemis hides properties with this prefix from
     * clients.
     */
    public static final SimpleString NON_PERSISTENT = SimpleString.of(InternalProperties.PREFIX + "NON_PERSISTENT");

    private DeliveryModes() {}

    /** Makes a non-persistent message durable and marks it, so that its original mode can be restored. */
    public static void makeDurable(Message message) {
        message.putExtraBytesProperty(NON_PERSISTENT, new byte[] {1});
        message.setDurable(true);
        if (message instanceof AMQPLargeMessage large) {
            // This takes precedence in a message that was decoded from its stored form.
            large.setFileDurable(true);
        }
    }

    private static boolean isStoredAsSent(Message stored) {
        return stored.getExtraBytesProperty(NON_PERSISTENT) == null;
    }

    /** Restores the original delivery mode for a core consumer, on either the stored message or its converted form. */
    @SuppressWarnings("ReferenceEquality")
    static Message core(Message stored, Message converted) {
        return isStoredAsSent(stored)
                ? converted
                : asSent(converted == stored ? CoreMessageCopier.of((ICoreMessage) stored) : converted);
    }

    /** Restores the original delivery mode on the headers of a large message, whose body is sent separately. */
    static Message head(ICoreMessage stored) {
        return isStoredAsSent(stored) ? stored : asSent(CoreMessageCopier.head(stored));
    }

    private static Message asSent(Message shown) {
        shown.setDurable(false);
        shown.removeProperty(NON_PERSISTENT);
        return shown;
    }

    /** Restores the original delivery mode for an AMQP consumer. */
    @SuppressWarnings("ReferenceEquality")
    static AMQPMessage amqp(Message stored, AMQPMessage converted) throws IOException {
        if (isStoredAsSent(stored)) {
            return converted;
        }
        if (converted instanceof AMQPLargeMessage large) {
            var view = RescannedAmqpMessage.of(large);
            view.setDurable(false);
            return view;
        }
        var shown = converted == stored ? new AmqpMessageCopy((AMQPStandardMessage) converted) : converted;
        shown.setDurable(false);
        MessageEncoding.update(shown);
        return shown;
    }
}
