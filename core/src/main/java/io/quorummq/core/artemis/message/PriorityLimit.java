/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import io.quorummq.core.artemis.extension.SendStep;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;

/** Keeps the priority of every message between 0 and 9. Artemis accepts others, and then fails to add the message to its queue. */
public final class PriorityLimit implements SendStep {
    /** Corrects a message that was sent or loaded. */
    public static void applyTo(Message message) {
        var priority = message.getPriority();
        var limited = (byte) Math.clamp(priority, 0, AMQPMessage.MAX_MESSAGE_PRIORITY);
        if (priority != limited) {
            message.setPriority(limited);
        }
    }

    @Override
    public void beforeStore(Message message, RoutingContext context) {
        applyTo(message);
    }
}
