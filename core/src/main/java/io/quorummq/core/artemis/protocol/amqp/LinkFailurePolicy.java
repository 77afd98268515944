/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.qpid.proton.amqp.messaging.Modified;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Sender;

/**
 * Decides whether the end of an AMQP consumer's link counts as a failed delivery. Artemis closes the consumer in the
 * same way regardless of why the link ended.
 */
public final class LinkFailurePolicy {
    private LinkFailurePolicy() {}

    /**
     * Returns whether the client disconnected abruptly while it may have been processing its first unaccepted message.
     */
    public static boolean firstDeliveryFailed(ProtonServerSenderContext context) {
        var link = context.getSender();
        return isOpen(link)
                && countsFailures(link)
                && !(context instanceof DrainingSender sender && sender.isInTransaction());
    }

    private static boolean isOpen(Sender link) {
        return link.getRemoteState() == EndpointState.ACTIVE
                && link.getSession().getRemoteState() == EndpointState.ACTIVE
                && link.getSession().getConnection().getRemoteState() == EndpointState.ACTIVE;
    }

    /**
     * Returns whether the link's default outcome for unsettled messages (AMQP 1.0, 3.5.3) marks their delivery as
     * failed, as it does for Qpid JMS.
     */
    private static boolean countsFailures(Sender link) {
        return link.getRemoteSource() instanceof Source source
                && source.getDefaultOutcome() instanceof Modified outcome
                && Boolean.TRUE.equals(outcome.getDeliveryFailed());
    }
}
