/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.catalog.SharedAddressRouter;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.send.OversizedMessagePlugin;
import io.quorummq.core.artemis.storage.message.SourceTopic;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.message.QueueName;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ComponentConfigurationRoutingType;
import org.apache.activemq.artemis.core.server.Divert;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.server.transformer.Transformer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Copies each message that is published to a topic into a queue. Artemis' own diverts support only text filters and
 * cannot distinguish a queue from a topic of the same name.
 */
final class QueueForwarder implements Divert {
    private final ActiveMQServer server;
    private final TenantResolver owners;
    private final FeatureLevel level;
    private final SimpleString name;
    private final SimpleString topic;
    private final Filter filter;
    private final SubscriptionBacklog backlog;
    private volatile SimpleString queue;

    /** Whether new messages must wait behind those that were kept while the subscription was held. */
    private volatile boolean isBehind;

    private volatile boolean hasRouted;
    private volatile boolean hasBacklogQueue;

    QueueForwarder(
            ActiveMQServer server,
            TenantResolver owners,
            FeatureLevel level,
            SimpleString name,
            SimpleString topic,
            QueueName queue,
            Filter filter,
            SubscriptionBacklog backlog) {
        this.server = server;
        this.owners = owners;
        this.level = level;
        this.name = name;
        this.topic = topic;
        this.queue = QueueAddress.of(queue);
        this.filter = filter;
        this.backlog = backlog;
        this.hasBacklogQueue = backlog.find().isPresent();
        this.isBehind = hasBacklogQueue;
    }

    /** Routes a copy of the message to the queue, in the publisher's transaction if there is one. */
    @Override
    public void route(Message message, RoutingContext context) throws Exception {
        context.setReusable(false);
        var isForOneQueue = CompositeAddress.isFullyQualified(message.getAddressSimpleString());
        if (isForOneQueue || (context.getRoutingType() != RoutingType.MULTICAST && !isForTopicOnly(context))) {
            return;
        }
        if (isBehind() || isHeld()) {
            isBehind = true;
            var kept = backlog.create();
            hasBacklogQueue = true;
            context.addQueue(topic, kept);
            return;
        }
        var copy = copyOf(message);
        var router = MessageRouter.of(server);
        router.routeCopy(
                router.routingOf(message, context), this, Origin.SUBSCRIPTION, copy, toQueue(context.getTransaction()));
    }

    /** The backlog of an earlier leader is loaded after this forwarder is created, and is usually empty. */
    private boolean isBehind() {
        if (!hasRouted) {
            isBehind = backlog.find()
                    .filter(kept ->
                            kept.getMessageCount() > 0 || kept.getPagingStore().isPaging())
                    .isPresent();
            hasRouted = true;
        }
        return isBehind;
    }

    /** Returns the number of messages that wait for the end of a hold. */
    long keptCount() {
        return hasBacklogQueue ? backlog.find().map(GateQueue::getMessageCount).orElse(0L) : 0;
    }

    boolean isHeld() {
        return backlog.isHeld();
    }

    /** Returns the queue of the kept messages if it has any, or if new messages still go there. */
    Optional<GateQueue> backlogToMove() {
        return hasBacklogQueue ? backlog.find().filter(kept -> isBehind || kept.activeCount() > 0) : Optional.empty();
    }

    void onBacklogMoved() {
        isBehind = false;
    }

    /** Routes a copy of a message that was kept to the queue. */
    void forward(Message kept, Transaction tx) throws Exception {
        MessageRouter.of(server).route(copyOf(kept), Origin.SUBSCRIPTION, toQueue(tx));
    }

    private Message copyOf(Message message) throws Exception {
        var target = queue;
        var isRemote = owners.isRemote(target.toString());
        if (!isRemote) {
            recreateIfMissing(target);
        }
        var copy = MessageCopier.copy(message, server.getStorageManager().generateID());
        MessageRouter.of(server).withOrigin(message, copy);
        copy.setAddress(target);
        copy.setRoutingType(RoutingType.ANYCAST);
        copy.removeExtraBytesProperty(Message.HDR_ROUTE_TO_IDS);
        if (level.allows(FeatureLevel.SOURCE_TOPICS)) {
            SourceTopic.note(copy, topic);
        }
        MessageEncoding.update(copy);
        OversizedMessagePlugin.passClaim(message, copy);
        if (isRemote) {
            ForwardMode.SUBSCRIPTION.applyTo(copy);
        }
        return copy;
    }

    private static RoutingContext toQueue(@Nullable Transaction tx) {
        var toQueue = new RoutingContextImpl(tx).setRoutingType(RoutingType.ANYCAST);
        toQueue.setReusable(false);
        // Two topics may feed one queue, and each copy is a separate message regardless of the producer's duplicate ID.
        toQueue.setDuplicateDetection(false);
        return toQueue;
    }

    /**
     * Returns whether the message has no routing type and can only be meant for the topic, because the address has no
     * queue.
     */
    private boolean isForTopicOnly(RoutingContext context) {
        return context.getRoutingType() == null
                && !SharedAddressRouter.isQueueNamedAfter(topic, server.locateQueue(topic));
    }

    /** Re-creates the target queue if it is missing. Artemis deletes an auto-created queue when it is unused. */
    private void recreateIfMissing(SimpleString target) throws Exception {
        if (server.locateQueue(target) == null) {
            server.createQueue(QueueAddress.queue(target), true);
        }
    }

    @Override
    public void routeWithAck(Message message, RoutingContext context) throws Exception {
        route(message, context);
    }

    @Override
    public SimpleString getAddress() {
        return topic;
    }

    @Override
    public Filter getFilter() {
        return filter;
    }

    @Override
    public boolean isExclusive() {
        return false;
    }

    @Override
    public SimpleString getUniqueName() {
        return name;
    }

    @Override
    public SimpleString getRoutingName() {
        return name;
    }

    @Override
    public @Nullable Transformer getTransformer() {
        return null;
    }

    @Override
    public SimpleString getForwardAddress() {
        return queue;
    }

    @Override
    public ComponentConfigurationRoutingType getRoutingType() {
        return ComponentConfigurationRoutingType.ANYCAST;
    }

    @Override
    public void setFilter(Filter other) {
        throw unchangeable();
    }

    @Override
    public void setTransformer(Transformer transformer) {
        throw unchangeable();
    }

    @Override
    public void setForwardAddress(SimpleString address) {
        queue = address;
    }

    @Override
    public void setRoutingType(ComponentConfigurationRoutingType type) {
        throw unchangeable();
    }

    private IllegalStateException unchangeable() {
        return new IllegalStateException(name + " is a CMQ subscription and can be changed only through the CMQ API");
    }
}
