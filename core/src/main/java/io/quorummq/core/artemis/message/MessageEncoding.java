/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;

/** Applies the broker's changes of a message to its encoded form. */
public final class MessageEncoding {
    private MessageEncoding() {}

    /** Encodes the message again, and keeps the AMQP field {@code to} and the bytes of all unchanged sections. */
    public static void update(Message message) {
        if (message instanceof AMQPStandardMessage amqp) {
            // Artemis encodes from the sections that it has decoded, and reading a field makes it decode them.
            amqp.getTimestamp();
            var bare = new BareSections(amqp);
            amqp.messageChanged();
            amqp.getEncodeSize();
            bare.restoreIn(amqp);
            amqp.getTimestamp();
        } else {
            message.reencode();
        }
    }

    /** Encodes a dead letter or a moved message again. As in Artemis, {@code to} becomes its new address. */
    public static void updateAfterMove(Message message) {
        if (message instanceof AMQPStandardMessage amqp) {
            amqp.getTimestamp();
            var fields = AMQPMessageBrokerAccessor.getCurrentProperties(amqp);
            if (fields != null) {
                fields.setTo(amqp.getAddress());
            }
        }
        update(message);
    }
}
