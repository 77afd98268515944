/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.bench.PlainArtemis;
import io.quorummq.core.credential.Credential;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.endpoints.RandomNodes;
import jakarta.jms.ConnectionFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;

/** Tests that the seed alone decides to which node a client library connects. Two brokers stand in for the nodes. */
final class RandomNodesTest {
    private static final long SEED = 1;
    private static final int CONNECTIONS = 10;

    @Test
    void seedChoosesTheNodeOfEachConnection() throws Exception {
        try (var first = new PlainArtemis();
                var second = new PlainArtemis()) {
            var hosts = List.of("127.0.0.1:" + first.port(), "127.0.0.1:" + second.port());
            var all = new ClusterEndpoints(List.of(), hosts, hosts, new Credential("AKIDany", "any"));
            Function<ClusterEndpoints, ConnectionFactory> qpid = order -> new JmsConnectionFactory(order.amqpUri());

            var byCore = reached(first, new RandomNodes(all, SEED).factory(RandomNodes::core));
            var byQpid = reached(first, new RandomNodes(all, SEED).factory(qpid));
            var preferring =
                    reached(second, new RandomNodes(all, SEED).preferring(1).factory(RandomNodes::core));

            assertThat(byCore).contains(true, false).isEqualTo(byQpid);
            assertThat(preferring).containsOnly(true);
        }
    }

    /** Opens several connections and returns, for each, whether it reached the given broker. */
    private static List<Boolean> reached(PlainArtemis broker, ConnectionFactory factory) throws Exception {
        var reached = new ArrayList<Boolean>();
        for (var i = 0; i < CONNECTIONS; i++) {
            var before = broker.totalConnections();
            try (var connection = factory.createConnection()) {
                connection.createSession().close();
                reached.add(broker.totalConnections() > before);
            }
        }
        return reached;
    }
}
