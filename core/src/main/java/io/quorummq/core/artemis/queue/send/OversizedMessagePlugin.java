/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.GateQueueRegistry;
import io.quorummq.core.artemis.queue.catalog.QueueLookup;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dead-letters the messages of core bridges and core federation that exceed their queue's {@code maxMsgSize}. Neither
 * can handle a rejection: the other broker would send the same message again without end.
 */
public final class OversizedMessagePlugin implements SendStep {

    private static final Logger LOG = LoggerFactory.getLogger(OversizedMessagePlugin.class);

    private static final String REASON = "larger than maxMsgSize";

    private final ActiveMQServer server;
    private final QueueLookup lookup;

    public OversizedMessagePlugin(ActiveMQServer server, GateQueueRegistry queues) {
        this.server = server;
        this.lookup = new QueueLookup(server, queues);
    }

    /**
     * Takes over the size check if the message comes from a bridge. This must be called before routing, which removes
     * the bridge's property.
     */
    static void claimIfBridged(Message message) {
        if (isBridged(message)) {
            message.setUserContext(OversizedMessagePlugin.class, true);
        }
    }

    public static boolean isBridged(Message message) {
        return message.getExtraBytesProperty(Message.HDR_BRIDGE_DUPLICATE_ID) != null;
    }

    /** Returns whether this plugin checks the size of the message, so that it must not be rejected for it. */
    static boolean hasClaimed(Message message) {
        return message.getUserContext(OversizedMessagePlugin.class) != null;
    }

    /** Applies the size check of a published message to its copy for a subscribed queue. */
    public static void passClaim(Message original, Message copy) {
        if (hasClaimed(original)) {
            copy.setUserContext(OversizedMessagePlugin.class, true);
        }
    }

    /** Never throws, because Artemis has already recorded the duplicate id and would accept a retry without storing it. */
    @Override
    public void beforeStore(Message message, RoutingContext context) {
        var routing = MessageRouter.of(server).routingOf(message, context);
        var isFromBroker = hasClaimed(message) || routing.root().origin() == Origin.FEDERATION;
        if (!isFromBroker || context.getQueueCount() == 0) {
            return;
        }
        try {
            var queue = lookup.targetOf(message, context.getAddress(message));
            if (queue.isPresent() && isOversized(message, queue.get())) {
                deadLetter(message, queue.get(), context);
            }
        } catch (Exception e) {
            LOG.error(
                    "Failed to apply maxMessageBytes to message {} from another broker to address {}; it is not dead-lettered",
                    message.getMessageID(),
                    message.getAddress(),
                    e);
        }
    }

    private static boolean isOversized(Message message, GateQueue queue) {
        try {
            Send.rulesOf(queue).ifPresent(rules -> BodySizeRule.check(rules, message));
            return false;
        } catch (CmqException tooLarge) {
            return true;
        }
    }

    private void deadLetter(Message message, GateQueue queue, RoutingContext context) throws Exception {
        var isMoved = DeadLetters.of(server).storeInstead(queue, message, REASON, context.getTransaction());
        if (isMoved) {
            MessageRouter.of(server).routingOf(message, context).replacedByDeadLetter();
        }
        LOG.warn(
                "Queue {}: message {} from another broker is larger than maxMessageBytes; {}",
                queue.getName(),
                message.getMessageID(),
                isMoved ? "it was dead-lettered" : "it is accepted because no dead-letter queue takes it");
    }
}
