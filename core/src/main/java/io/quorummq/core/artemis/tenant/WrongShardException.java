/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPException;
import org.apache.qpid.proton.amqp.transport.AmqpError;

/**
 * Tells a client that it needs a name that is on another shard than its login. The superclass makes Artemis report it to
 * AMQP clients as {@code amqp:not-allowed}.
 */
public final class WrongShardException extends ActiveMQAMQPException {
    private static final long serialVersionUID = 1L;

    WrongShardException(String reason) {
        super(AmqpError.NOT_ALLOWED, reason, ActiveMQExceptionType.ILLEGAL_STATE);
    }

    /** Omits the stack trace. Artemis logs this exception, and a stack trace would not help the operator. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
