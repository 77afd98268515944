/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.extension.RelativeDelay;
import io.quorummq.core.thread.OffsetClock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.jspecify.annotations.Nullable;

/**
 * Validates the delivery delay that a producer requests, either with the Core property {@code _AMQ_SCHED_DELIVERY},
 * which JMS' {@code setDeliveryDelay} sets, or with the AMQP annotations {@code x-opt-delivery-time} and
 * {@code x-opt-delivery-delay}. A delay that cannot be honored is rejected, because delivering the message immediately
 * would be wrong. Only a time in the past means "now".
 */
final class DelayRules {
    private static final SimpleString TIME = SimpleString.of("x-opt-delivery-time");
    private static final SimpleString DELAY = SimpleString.of("x-opt-delivery-delay");

    private static final Pattern DIGITS = Pattern.compile("0|[0-9]{13}");

    private final InstantSource clock;
    private final Duration longest;

    DelayRules(InstantSource clock, Duration longest) {
        this.clock = clock;
        this.longest = longest;
    }

    /**
     * Rejects a delivery time that cannot be honored, and converts a relative delay to an absolute time. The delay
     * would otherwise restart whenever the message is decoded again.
     *
     * @return whether the message was changed
     */
    boolean apply(Message message) throws ActiveMQException {
        return message instanceof ICoreMessage ? applyToCore(message) : applyToAmqp(message);
    }

    /**
     * Shifts a delivery time from the producer's clock so that it is equally far in the future on a clock that has been
     * advanced by the offset. The time of a forwarded message is already one of that clock.
     *
     * @return whether the message was changed
     */
    boolean shift(Message message, long offsetMillis) {
        var time = message instanceof ICoreMessage
                ? message.getObjectProperty(Message.HDR_SCHEDULED_DELIVERY_TIME)
                : message.getAnnotation(TIME);
        if (time instanceof Long due
                && due > 0
                && due < Long.MAX_VALUE - offsetMillis
                && !OffsetClock.wasShown(clock, due)) {
            message.setScheduledDeliveryTime(due + offsetMillis);
            return true;
        }
        return false;
    }

    private boolean applyToCore(Message message) throws ActiveMQException {
        var name = Message.HDR_SCHEDULED_DELIVERY_TIME;
        if (!message.containsProperty(name)) {
            return false;
        }
        var time = message.getObjectProperty(name);
        // A STOMP consumer gets the time as text, and may copy it to a message of another protocol.
        if (time instanceof CharSequence text
                && DIGITS.matcher(text).matches()
                && Long.parseLong(text.toString()) <= clock.millis()) {
            message.removeProperty(name);
            return true;
        }
        checkTime(name, number(name, time));
        return false;
    }

    private boolean applyToAmqp(Message message) throws ActiveMQException {
        var time = message.getAnnotation(TIME);
        if (time != null) {
            checkTime(TIME, number(TIME, time));
            return false;
        }
        var delay = message.getAnnotation(DELAY);
        if (delay == null) {
            return false;
        }
        var millis = number(DELAY, delay);
        if (millis < 0 || millis > longest.toMillis()) {
            throw new InvalidDelayException(DELAY, millis, "0 to " + longest.toMillis() + " milliseconds");
        }
        RelativeDelay.schedule(message, clock.millis() + millis);
        return true;
    }

    private void checkTime(SimpleString name, long time) throws ActiveMQException {
        var latest = clock.millis() + longest.toMillis();
        if (time > latest) {
            throw new InvalidDelayException(
                    name,
                    time,
                    "up to " + longest.toSeconds() + " seconds after the current time, which is " + clock.millis());
        }
    }

    private static long number(SimpleString name, @Nullable Object value) throws ActiveMQException {
        if (value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return ((Number) value).longValue();
        }
        if (value instanceof UnsignedLong unsigned) {
            return unsigned.bigIntegerValue().bitLength() > Long.SIZE - 1 ? Long.MAX_VALUE : unsigned.longValue();
        }
        if (value instanceof UnsignedInteger unsigned) {
            return unsigned.longValue();
        }
        throw new InvalidDelayException(name, String.valueOf(value), "a whole number of milliseconds");
    }

    /** Reports an invalid delay, with the requested value and the allowed values. */
    static final class InvalidDelayException extends ActiveMQException {
        private static final long serialVersionUID = 1L;

        InvalidDelayException(SimpleString name, Object value, String allowed) {
            super(name + " is " + value + "; allowed: " + allowed, ActiveMQExceptionType.GENERIC_EXCEPTION);
        }

        /** Omits the stack trace. Artemis logs this exception, and the trace would not help an operator. */
        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }
}
