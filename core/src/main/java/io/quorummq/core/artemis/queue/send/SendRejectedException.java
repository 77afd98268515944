/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;

/**
 * Signals that a send was rejected. In most cases, both Core and AMQP clients see it as a full address. It has no stack
 * trace, because Artemis logs it and the trace would not help an operator.
 */
public final class SendRejectedException extends ActiveMQException {
    private static final long serialVersionUID = 1L;

    public SendRejectedException(String reason) {
        this(reason, ActiveMQExceptionType.ADDRESS_FULL);
    }

    SendRejectedException(String reason, ActiveMQExceptionType type) {
        super(reason, type);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
