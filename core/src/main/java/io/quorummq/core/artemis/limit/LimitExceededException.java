/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.CmqException;
import io.quorummq.core.limit.Limit;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPResourceLimitExceededException;

/** Tells a client that it exceeded a limit. The superclass makes Artemis report it to AMQP clients as a resource error. */
public final class LimitExceededException extends ActiveMQAMQPResourceLimitExceededException {
    private static final long serialVersionUID = 1L;

    LimitExceededException(String reason) {
        super(reason);
    }

    /** For a limit that is expressed as a CMQ error, such as a tenant's. */
    public static LimitExceededException of(CmqException exceeded) {
        return new LimitExceededException(Limit.ERROR_PREFIX + ": " + exceeded.message());
    }

    /** The text for the client. */
    public String reason() {
        return String.valueOf(getMessage());
    }

    LimitExceededException withConsequence(String sentence) {
        return new LimitExceededException(reason() + ". " + sentence);
    }

    /** Artemis logs the exception; a stack trace would tell the operator nothing. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
