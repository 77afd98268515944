/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.extension.RelativeDelay;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.queue.send.DelayRules.InvalidDelayException;
import io.quorummq.core.thread.OffsetClock;
import java.time.InstantSource;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerSession;

/**
 * Handles the message properties with which ActiveMQ Classic clients request scheduled delivery. Artemis supports only
 * the delay property, and only as a long; it would deliver all other scheduled messages immediately.
 */
record ClassicDelayHandler(InstantSource clock) {
    static final SimpleString DELAY = SimpleString.of("AMQ_SCHEDULED_DELAY");
    /** The message's arrival time on this node's local clock. */
    private static final SimpleString ARRIVAL = SimpleString.of("__HDR_BROKER_IN_TIME");

    private static final List<SimpleString> REPETITIONS = List.of(
            SimpleString.of("AMQ_SCHEDULED_CRON"),
            SimpleString.of("AMQ_SCHEDULED_PERIOD"),
            SimpleString.of("AMQ_SCHEDULED_REPEAT"));

    /**
     * Rejects a message that requests repeated delivery, and applies a delay that Artemis has ignored.
     *
     * @return whether the message was changed
     */
    boolean apply(ServerSession session, Message message) throws ActiveMQException {
        if (!isClassic(session)) {
            return false;
        }
        for (var name : REPETITIONS) {
            var value = text(message, name);
            if (!value.isEmpty() && !value.equals("0")) {
                throw new InvalidDelayException(
                        name, value, "only AMQ_SCHEDULED_DELAY, because each message is delivered once");
            }
        }
        var delay = text(message, DELAY);
        if (delay.isEmpty()) {
            return convertToClusterClock(message);
        }
        try {
            RelativeDelay.schedule(message, Math.addExact(clock.millis(), Long.parseLong(delay)));
        } catch (NumberFormatException | ArithmeticException e) {
            throw new InvalidDelayException(DELAY, delay, "a number of milliseconds");
        }
        message.removeProperty(DELAY);
        return true;
    }

    static boolean isClassic(ServerSession session) {
        return OpenWire.PROTOCOL.equals(session.getRemotingConnection().getProtocolName());
    }

    /** Converts the delivery time to the cluster clock, because Artemis added the delay to this node's local time. */
    private boolean convertToClusterClock(Message message) {
        var due = message.getScheduledDeliveryTime();
        if (due == null
                || due == 0
                || OffsetClock.wasShown(clock, due)
                || !(message.getObjectProperty(ARRIVAL) instanceof Long arrival)) {
            return false;
        }
        // A negative value means that the sum overflowed. The delay is then rejected as too long.
        RelativeDelay.schedule(message, due < 0 ? Long.MAX_VALUE : clock.millis() + due - arrival);
        return true;
    }

    private static String text(Message message, SimpleString name) {
        var value = message.getObjectProperty(name);
        return value == null ? "" : value.toString().strip();
    }
}
