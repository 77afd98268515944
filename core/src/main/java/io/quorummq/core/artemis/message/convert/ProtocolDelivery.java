/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/** The last steps of a delivery to the consumers of one session. Only OpenWire needs more than {@link #send}. */
public interface ProtocolDelivery {
    /**
     * Adapts a converted message without changing the stored one. An exception marks it as unconvertible.
     *
     * @param isRedelivery whether it is shown as redelivered
     */
    default Message adapt(Message stored, Message converted, ServerConsumer consumer, boolean isRedelivery) {
        return converted;
    }

    /** Returns the reference to send. An exception marks its message as unconvertible. */
    default MessageReference prepare(MessageReference shown, ServerConsumer consumer) {
        return shown;
    }

    /** Passes the message to the session, and returns its size. */
    int send(MessageReference prepared, ServerConsumer consumer, int deliveryCount);

    /** Returns how many more messages the consumer takes, if only this protocol keeps count of that. */
    default long window(ServerConsumer consumer) {
        return Long.MAX_VALUE;
    }
}
