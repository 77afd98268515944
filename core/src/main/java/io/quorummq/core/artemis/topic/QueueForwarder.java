/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.topic;

import io.quorummq.core.artemis.message.MessageMapper;
import io.quorummq.core.artemis.part.QueueAddress;
import io.quorummq.core.artemis.send.DurableForm;
import io.quorummq.core.message.QueueName;
import java.time.InstantSource;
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
import org.jspecify.annotations.Nullable;

/**
 * Puts a copy of what is published to a topic into a queue. Artemis' own diverts know text filters alone, and take a queue and a topic
 * of one name for the same.
 */
final class QueueForwarder implements Divert {
    private final ActiveMQServer server;
    private final InstantSource clock;
    private final SimpleString name;
    private final SimpleString topic;
    private final Filter filter;
    private volatile SimpleString queue;

    QueueForwarder(
            ActiveMQServer server,
            InstantSource clock,
            SimpleString name,
            SimpleString topic,
            QueueName queue,
            Filter filter) {
        this.server = server;
        this.clock = clock;
        this.name = name;
        this.topic = topic;
        this.queue = QueueAddress.of(queue);
        this.filter = filter;
    }

    /** In the transaction of the publish, if it has one. */
    @Override
    public void route(Message message, RoutingContext context) throws Exception {
        context.setReusable(false);
        if (context.getRoutingType() != RoutingType.MULTICAST && !isForTopicAlone(context)) {
            return;
        }
        var target = queue;
        makeAgain(target);
        var copy = message.copy(server.getStorageManager().generateID());
        copy.setAddress(target);
        copy.setRoutingType(RoutingType.ANYCAST);
        copy.removeExtraBytesProperty(Message.HDR_ROUTE_TO_IDS);
        MessageMapper.stamp(copy, clock.millis());
        if (message.isDurable() && !copy.isDurable()) {
            DurableForm.give(copy); // a large one is read from its sender's bytes again
        }
        copy.reencode();
        var toQueue = new RoutingContextImpl(context.getTransaction()).setRoutingType(RoutingType.ANYCAST);
        toQueue.setReusable(false);
        // two topics may feed one queue: each copy is a message of its own, whatever id its sender gave
        toQueue.setDuplicateDetection(false);
        server.getPostOffice().route(copy, toQueue, false);
    }

    /** Whether a message that does not say what it is for can only be for the topic. */
    private boolean isForTopicAlone(RoutingContext context) throws Exception {
        return context.getRoutingType() == null
                && server.getPostOffice().getDirectBindings(topic).stream().noneMatch(Subscribers::isQueue);
    }

    /** Artemis takes away a queue that it made by itself, when nobody uses it. */
    private void makeAgain(SimpleString target) throws Exception {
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
