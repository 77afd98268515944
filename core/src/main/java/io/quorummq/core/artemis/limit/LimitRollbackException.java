/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;

/** Tells a client that its commit has failed because the transaction exceeded a limit and was rolled back. */
public final class LimitRollbackException extends ActiveMQException {
    private static final long serialVersionUID = 1L;

    LimitRollbackException(LimitExceededException exceeded) {
        super(exceeded.reason(), ActiveMQExceptionType.TRANSACTION_ROLLED_BACK);
    }
}
