/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.send;

import io.quorummq.core.artemis.convert.DeliveryModes;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIOErrorException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.persistence.StorageManager.LargeMessageExtension;
import org.apache.activemq.artemis.core.server.LargeServerMessage;

/** What has a message outlive its node though its sender did not ask for it, as AMQP's by default. */
public final class DurableForm {
    private DurableForm() {}

    /** Has the engine store the message, whose receivers see it as it was sent. */
    public static void give(Message message) throws ActiveMQException {
        if (message instanceof LargeServerMessage large) {
            keepFile(large);
        }
        DeliveryModes.makeDurable(message);
    }

    /** The body of a non-durable large message lies in a file whose name marks it for deletion at the next start. */
    private static void keepFile(LargeServerMessage large) throws ActiveMQException {
        try {
            large.getAppendFile().renameTo(large.getMessageID() + LargeMessageExtension.DURABLE.getExtension());
        } catch (Exception e) {
            throw new ActiveMQIOErrorException(
                    "failed to store the body of large message " + large.getMessageID() + " durably", e);
        }
    }
}
