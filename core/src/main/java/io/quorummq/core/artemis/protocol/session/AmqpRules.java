/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.storage.upload.BodyClaim;
import io.quorummq.core.artemis.tenant.ForeignTenantException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.AutoCreateResult;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;

/** The special cases of AMQP, whose clients expect the error {@code amqp:not-found} for a missing destination. */
final class AmqpRules implements ProtocolRules {
    @Override
    public AutoCreateResult rejectAutoCreate(ActiveMQException notFound) throws ActiveMQException {
        if (notFound instanceof ForeignTenantException) {
            throw notFound;
        }
        return AutoCreateResult.NOT_FOUND;
    }

    @Override
    public void beforeSend(Message message) {
        BodyClaim.take(message);
    }

    @Override
    public ActiveMQException missingQueueError(String reason) {
        return new ActiveMQAMQPNotFoundException(reason);
    }
}
