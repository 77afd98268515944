/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles an existing queue with a declaration in {@code broker.xml} that has a different routing type. Artemis
 * would turn the queue into a subscription of the topic with the same name, where JMS, AMQP and CMQ clients cannot find
 * its messages.
 */
public final class DeclaredQueueReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(DeclaredQueueReconciler.class);

    private final ActiveMQServer server;

    public DeclaredQueueReconciler(ActiveMQServer server) {
        this.server = server;
    }

    /**
     * Changes the declaration to the queue's current routing type, unless the declared type would make the queue's
     * messages accessible again.
     */
    public void reconcile(QueueConfiguration declared) {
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

    /**
     * Adds the routing types of the address's existing queues to its declaration. Without them, Artemis rejects the
     * whole declaration.
     */
    public void reconcile(AddressInfo declared) throws Exception {
        var bindings = server.getPostOffice().lookupBindingsForAddress(declared.getName());
        if (bindings == null) {
            return;
        }
        for (var binding : bindings.getBindings()) {
            // The bindings include the queues of matching wildcards.
            if (binding.getBindable() instanceof Queue queue
                    && queue.getAddress().equals(declared.getName())) {
                declared.addRoutingType(queue.getRoutingType());
            }
        }
    }
}
