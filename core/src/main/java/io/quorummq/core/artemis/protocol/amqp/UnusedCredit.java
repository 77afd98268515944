/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.extension.ArtemisFields;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Sender;
import org.apache.qpid.proton.engine.impl.LinkImpl;

/**
 * Returns the credit of a consumer's link that the broker closes, as a drain does. Before a rollback, Qpid JMS drains each
 * link that has credit, even one that has just been closed, and would wait for the response until its timeout.
 */
final class UnusedCredit {
    private UnusedCredit() {}

    static void giveBack(AMQPConnectionContext connection, Sender link) {
        connection.runNow(() -> {
            if (QpidJmsOutcomes.isQpidJms(link) && link.getLocalState() == EndpointState.ACTIVE) {
                connection.instantFlush();
                // Proton closes a link only after its queued transfers, which need the credit.
                if (link.getQueued() == 0) {
                    ArtemisFields.PROTON_DRAIN.set((LinkImpl) link, true);
                    link.drained();
                }
            }
        });
    }
}
