/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** Puts check-backs into the reply queues of this shard. */
record ReplyQueues(ActiveMQServer server) {
    /** Returns the producer's reply queue, if this shard has it and a check-back would reach the producer. */
    Optional<Queue> find(HalfMessage.Sender sender) {
        return Optional.ofNullable(server.locateQueue(sender.replyTo()))
                .filter(replies -> reachesProducer(replies, sender));
    }

    /**
     * Returns whether a check-back sent to this queue would reach the producer. One that would not must not be counted.
     */
    private boolean reachesProducer(Queue replies, HalfMessage.Sender sender) {
        var pages = replies.getPagingStore();
        var isFull = pages != null
                && (pages.getAddressFullMessagePolicy() == AddressFullMessagePolicy.PAGE
                        ? pages.isPageFull()
                        : pages.isFull());
        return replies.getName().equals(replies.getAddress())
                && replies.getConsumers().stream().anyMatch(consumer -> deliversTo(consumer, sender))
                && replies.getFilter() == null
                && replies.isEnabled()
                && !isFull
                && !server.getPagingManager().isDiskFull();
    }

    /**
     * Returns whether the consumer belongs to the producer. A consumer without a session, such as a bridge, is assumed
     * to have been set up by the operator to forward check-backs.
     */
    private boolean deliversTo(Consumer consumer, HalfMessage.Sender sender) {
        if (!(consumer instanceof ServerConsumer ofClient)) {
            return true;
        }
        var session = server.getSessionByID(ofClient.getSessionID());
        return session != null && sender.is(Objects.toString(session.getUsername(), ""));
    }

    /** Sends the check-back for the half message that has this key in a queue. */
    void send(Queue replies, String queue, String key, @Nullable Transaction tx) throws Exception {
        var query = JmsHalfMessageHandler.query(
                key, queue, server.getStorageManager().generateID());
        MessageRouter.of(server)
                .route(
                        query.setAddress(replies.getAddress()),
                        Origin.OTHER,
                        new RoutingContextImpl(tx).setRoutingType(RoutingType.ANYCAST));
    }
}
