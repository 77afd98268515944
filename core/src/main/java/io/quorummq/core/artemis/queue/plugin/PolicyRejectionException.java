/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.plugin;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;

/** Tells a client that a message policy has rejected its message. No client retries after this type of error. */
public final class PolicyRejectionException extends ActiveMQException {
    private static final long serialVersionUID = 1L;

    PolicyRejectionException(String reason) {
        super(reason, ActiveMQExceptionType.GENERIC_EXCEPTION);
    }

    /** Omits the stack trace. Artemis logs this exception, and the trace would not help an operator. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
