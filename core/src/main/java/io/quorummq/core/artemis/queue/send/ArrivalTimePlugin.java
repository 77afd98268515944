/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.thread.OffsetClock;
import java.time.InstantSource;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;

/**
 * Sets the arrival time, from which retention and replay count, in the copies that Artemis makes itself. An expired
 * message would keep the time of its first queue, and a moved large AMQP message would have none.
 */
public record ArrivalTimePlugin(InstantSource clock) implements ActiveMQServerMessagePlugin {
    @Override
    public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean rejectDuplicates) {
        if (context.getServerSession() != null || context.getTransaction() == null) {
            return;
        }
        var arrivedMillis = MessageMapper.enqueuedMillis(message);
        // Artemis takes the time of the expiry from the system clock, just before it routes the copy.
        var hasJustExpired = message.getBrokerProperty(Message.HDR_ACTUAL_EXPIRY_TIME) instanceof Long expiredMillis
                && expiredMillis >= arrivedMillis - OffsetClock.offsetMillis(clock);
        if (hasJustExpired || (arrivedMillis == 0 && message instanceof AMQPLargeMessage)) {
            MessageMapper.stamp(message, clock.millis());
        }
    }
}
