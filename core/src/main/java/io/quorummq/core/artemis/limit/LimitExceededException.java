/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.CmqException;
import io.quorummq.core.limit.ResourceLimit;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPResourceLimitExceededException;

/** Tells a client that it exceeded a limit. The superclass makes Artemis report it to AMQP clients as a resource error. */
public final class LimitExceededException extends ActiveMQAMQPResourceLimitExceededException {
    private static final long serialVersionUID = 1L;

    LimitExceededException(String reason) {
        super(reason);
    }

    /** Creates the exception for a limit that is expressed as a CMQ error, such as a tenant quota. */
    public static LimitExceededException of(CmqException exceeded) {
        return new LimitExceededException(ResourceLimit.ERROR_PREFIX + ": " + exceeded.message());
    }

    /** Returns the error text for the client. */
    public String reason() {
        return String.valueOf(getMessage());
    }

    LimitExceededException withConsequence(String sentence) {
        return new LimitExceededException(reason() + ". " + sentence);
    }

    /** Omits the stack trace. Artemis logs this exception, and a stack trace would not help the operator. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
