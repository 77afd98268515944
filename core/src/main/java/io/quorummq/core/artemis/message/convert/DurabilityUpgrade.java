/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIOErrorException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.persistence.StorageManager.LargeMessageExtension;
import org.apache.activemq.artemis.core.server.LargeServerMessage;

/**
 * Makes a message durable even though its producer did not request it, as is the default in AMQP, so that it survives
 * the loss of a node.
 */
public final class DurabilityUpgrade {
    private DurabilityUpgrade() {}

    /** Makes the engine store the message. Consumers still see the delivery mode with which it was sent. */
    public static void makeDurable(Message message) throws ActiveMQException {
        if (message instanceof LargeServerMessage large) {
            keepFile(large);
        }
        DeliveryModes.makeDurable(message);
    }

    /**
     * Renames the body file of a non-durable large message, whose name would otherwise mark it for deletion at the next
     * start.
     */
    private static void keepFile(LargeServerMessage large) throws ActiveMQException {
        try {
            large.getAppendFile().renameTo(large.getMessageID() + LargeMessageExtension.DURABLE.getExtension());
        } catch (Exception e) {
            throw new ActiveMQIOErrorException(
                    "failed to store the body of large message " + large.getMessageID() + " durably", e);
        }
    }
}
