/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;

/**
 * Signals that a send was rejected. In most cases, both Core and AMQP clients see it as a full address. It has no stack
 * trace, because Artemis logs it and the trace would not help an operator.
 */
public final class SendRejectedException extends ActiveMQException {
    private static final long serialVersionUID = 1L;

    private final boolean isForCapacity;

    /** Rejects a message for what it is, or for where it goes. */
    public SendRejectedException(String reason) {
        this(reason, ActiveMQExceptionType.ADDRESS_FULL);
    }

    SendRejectedException(String reason, ActiveMQExceptionType type) {
        this(reason, type, false);
    }

    private SendRejectedException(String reason, ActiveMQExceptionType type, boolean isForCapacity) {
        super(reason, type);
        this.isForCapacity = isForCapacity;
    }

    /** Rejects a message because of a quota, the memory or the disk. */
    static SendRejectedException forCapacity(String reason) {
        return new SendRejectedException(reason, ActiveMQExceptionType.ADDRESS_FULL, true);
    }

    /** Rejects a message that has reached a limit. Only the limit on its size is not one of capacity. */
    public static SendRejectedException forLimit(CmqException limit) {
        return limit.error() == CmqError.MESSAGE_TOO_LARGE
                ? new SendRejectedException(limit.message())
                : forCapacity(limit.message());
    }

    /** Returns error 4410/10240 with the reason, for an HTTP caller whose message a step of the routing has rejected. */
    public CmqException toCmqError() {
        return CmqError.TOO_MANY_MESSAGES.explained(String.valueOf(getMessage()));
    }

    boolean isForCapacity() {
        return isForCapacity;
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
