/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;

/** Lets the target of a mirror recognize dead letters, so that they can be listed and redriven there. */
public final class MirroredDeadLetterPlugin implements SendStep {
    @Override
    public void beforeStore(Message message, RoutingContext context) {
        if (context.getMirrorSource() != null && message instanceof AMQPMessage amqp) {
            DeadLetterHistory.restoreFromAnnotations(amqp);
        }
    }
}
