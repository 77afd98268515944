/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.catalog;

import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settles what becomes of a queue that {@code broker.xml} declares as another kind than it is. Artemis would turn a queue into a
 * subscription of the topic of its name, where neither JMS nor AMQP nor CMQ finds its messages.
 */
public final class DeclaredQueues {
    private static final Logger LOG = LoggerFactory.getLogger(DeclaredQueues.class);

    private final ActiveMQServer server;

    public DeclaredQueues(ActiveMQServer server) {
        this.server = server;
    }

    /** Has the declaration say what the queue is, unless the change would put its messages within reach. */
    public void settle(QueueConfiguration declared) {
        var queue = server.locateQueue(declared.getName());
        var type = declared.getRoutingType();
        if (queue == null || type == null || type == queue.getRoutingType()) {
            return;
        }
        if (type == RoutingType.ANYCAST && queue.getName().equals(queue.getAddress())) {
            LOG.warn(
                    "Changing queue {} from multicast to anycast, as declared in broker.xml; its {}"
                            + " messages are available to queue consumers again",
                    queue.getName(),
                    queue.getMessageCount());
            return;
        }
        LOG.warn(
                "Queue {} is {}, but broker.xml declares it as {}. It stays {} so that its messages"
                        + " ({}) remain accessible. Correct the declaration, or delete the queue first",
                queue.getName(),
                name(queue.getRoutingType()),
                name(type),
                name(queue.getRoutingType()),
                queue.getMessageCount());
        declared.setRoutingType(queue.getRoutingType());
    }

    private static String name(RoutingType type) {
        return type == RoutingType.ANYCAST ? "anycast" : "multicast";
    }

    /** Has the address keep the kinds that its queues are of: without them Artemis refuses the whole declaration. */
    public void settle(AddressInfo declared) throws Exception {
        var bindings = server.getPostOffice().lookupBindingsForAddress(declared.getName());
        if (bindings == null) {
            return;
        }
        for (var binding : bindings.getBindings()) {
            if (binding.getBindable() instanceof Queue queue) {
                declared.addRoutingType(queue.getRoutingType());
            }
        }
    }
}
