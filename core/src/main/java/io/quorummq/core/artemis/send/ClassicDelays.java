/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.send;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.send.DelayRules.BadDelay;
import java.time.InstantSource;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerSession;

/**
 * What clients of ActiveMQ Classic ask its scheduler for, by properties. Artemis knows the delay alone, and only as a long; all else
 * it would deliver at once.
 */
final class ClassicDelays {
    private static final SimpleString DELAY = SimpleString.of("AMQ_SCHEDULED_DELAY");
    /** When the message came, by this node's own time. */
    private static final SimpleString ARRIVAL = SimpleString.of("__HDR_BROKER_IN_TIME");

    private static final List<SimpleString> REPETITIONS = List.of(
            SimpleString.of("AMQ_SCHEDULED_CRON"),
            SimpleString.of("AMQ_SCHEDULED_PERIOD"),
            SimpleString.of("AMQ_SCHEDULED_REPEAT"));

    private final InstantSource clock;

    ClassicDelays(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Refuses what would have to be delivered more than once, and obeys a delay that Artemis has left.
     *
     * @return whether the message was changed
     */
    boolean settle(ServerSession session, Message message) throws ActiveMQException {
        if (!isClassic(session)) {
            return false;
        }
        for (var name : REPETITIONS) {
            var value = text(message, name);
            if (!value.isEmpty() && !value.equals("0")) {
                throw new BadDelay(name, value, "only AMQ_SCHEDULED_DELAY, because each message is delivered once");
            }
        }
        var delay = text(message, DELAY);
        if (delay.isEmpty()) {
            return countByTheClustersClock(message);
        }
        try {
            message.setScheduledDeliveryTime(Math.addExact(clock.millis(), Long.parseLong(delay)));
        } catch (NumberFormatException | ArithmeticException e) {
            throw new BadDelay(DELAY, delay, "a number of milliseconds");
        }
        message.removeProperty(DELAY);
        return true;
    }

    static boolean isClassic(ServerSession session) {
        return OpenWire.PROTOCOL.equals(session.getRemotingConnection().getProtocolName());
    }

    /** Artemis has added the delay to this node's own time. */
    private boolean countByTheClustersClock(Message message) {
        var due = message.getScheduledDeliveryTime();
        if (due == null || due == 0 || !(message.getObjectProperty(ARRIVAL) instanceof Long arrival)) {
            return false;
        }
        // below zero if the sum was more than a long holds: then it is refused as too long
        message.setScheduledDeliveryTime(due < 0 ? Long.MAX_VALUE : clock.millis() + due - arrival);
        return true;
    }

    private static String text(Message message, SimpleString name) {
        var value = message.getObjectProperty(name);
        return value == null ? "" : value.toString().strip();
    }
}
