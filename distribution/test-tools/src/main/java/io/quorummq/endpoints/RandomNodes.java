/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.endpoints;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.client.loadbalance.ConnectionLoadBalancingPolicy;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;

/**
 * Connects test clients through random nodes of a cluster. Each new connection gets the nodes in a new order, which
 * depends only on the seed. The client library connects to the first node, and fails over to the following ones.
 */
public final class RandomNodes {
    private final ClusterEndpoints all;
    private final Random random;
    private final OptionalInt preferred;

    public RandomNodes(ClusterEndpoints all, long seed) {
        this(all, seed, OptionalInt.empty());
    }

    private RandomNodes(ClusterEndpoints all, long seed, OptionalInt preferred) {
        this.all = all;
        this.random = new Random(seed);
        this.preferred = preferred;
    }

    /** Returns an independent instance for one client, whose choices do not depend on the timing of other clients. */
    public RandomNodes split() {
        return new RandomNodes(all, random.nextLong(), preferred);
    }

    /** Returns an independent instance whose connections always try the node with the given index first. */
    public RandomNodes preferring(int node) {
        return new RandomNodes(all, random.nextLong(), OptionalInt.of(node));
    }

    /** Returns the endpoints for one core, AMQP or OpenWire connection. */
    public ClusterEndpoints next() {
        var order = random.nextLong();
        return new ClusterEndpoints(
                all.cmq(), shuffled(all.core(), order), shuffled(all.amqp(), order), all.credential());
    }

    private <T> List<T> shuffled(List<T> nodes, long order) {
        var shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, new Random(order));
        preferred.ifPresent(node -> Collections.swap(shuffled, 0, shuffled.indexOf(nodes.get(node))));
        return shuffled;
    }

    /** Returns a factory that passes the endpoints for each of its connections to the given client library. */
    public ConnectionFactory factory(Function<ClusterEndpoints, ConnectionFactory> library) {
        var own = split();
        return new PerConnectionFactory(() -> library.apply(own.next()));
    }

    /** Returns a factory of the Artemis client that tries the nodes in the given order. */
    public static ActiveMQConnectionFactory core(ClusterEndpoints endpoints) {
        var factory = new ActiveMQConnectionFactory(endpoints.coreUri());
        factory.setConnectionLoadBalancingPolicyClassName(ListedOrder.class.getName());
        return factory;
    }

    /** Makes the Artemis client begin with the first node of its URL. Its default policy begins at random. */
    public static final class ListedOrder implements ConnectionLoadBalancingPolicy {
        private int attempts;

        @Override
        public int select(int nodes) {
            return Math.floorMod(attempts++, nodes);
        }
    }

    private record PerConnectionFactory(Supplier<ConnectionFactory> next) implements ConnectionFactory {
        @Override
        public Connection createConnection() throws JMSException {
            return next.get().createConnection();
        }

        @Override
        public Connection createConnection(String user, String password) throws JMSException {
            return next.get().createConnection(user, password);
        }

        @Override
        public JMSContext createContext() {
            return next.get().createContext();
        }

        @Override
        public JMSContext createContext(String user, String password) {
            return next.get().createContext(user, password);
        }

        @Override
        public JMSContext createContext(String user, String password, int mode) {
            return next.get().createContext(user, password, mode);
        }

        @Override
        public JMSContext createContext(int mode) {
            return next.get().createContext(mode);
        }
    }
}
