/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;

/** Reports that a shard has no leader, does not respond or no longer has a name. The request may have had its effect. */
final class ShardUnavailableException extends ActiveMQException {
    private static final long serialVersionUID = 1L;

    ShardUnavailableException(String reason) {
        super(reason, ActiveMQExceptionType.NOT_CONNECTED);
    }

    static ShardUnavailableException of(int shard) {
        return new ShardUnavailableException("shard " + shard + " is unavailable");
    }

    /** Omits the stack trace, because every request fails in this way during a failover. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
