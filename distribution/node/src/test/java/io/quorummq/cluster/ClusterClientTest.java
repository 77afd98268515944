/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.NodeRequest;
import io.quorummq.control.protocol.AdminRequests.StatusRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.Empty;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerRejectedException;
import java.util.LinkedHashMap;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

final class ClusterClientTest {
    private static final NodeAddress OWN = new NodeAddress("127.0.0.1", 7400);
    private static final NodeAddress OTHER = new NodeAddress("127.0.0.1", 7401);
    private static final byte[] DONE = "{}".getBytes(UTF_8);

    private final FakeCluster nodes = new FakeCluster();
    private final ClusterClient client = new ClusterClient(cluster(), OWN, nodes);

    @Test
    void triesLocalNodeFirst() {
        nodes.at(OWN, request -> DONE).at(OTHER, request -> DONE);

        assertThat(remove()).isEqualTo(Empty.INSTANCE);
        assertThat(nodes.requests()).hasSize(1);
    }

    @Test
    void triesAnotherNodeWhenLocalNodeIsUnreachable() {
        nodes.at(OTHER, request -> DONE);

        assertThat(remove()).isEqualTo(Empty.INSTANCE);
    }

    @Test
    void triesAnotherNodeWhenLocalNodeRejects() {
        nodes.at(OWN, request -> {
                    throw new PeerRejectedException("no leader is known here");
                })
                .at(OTHER, request -> DONE);

        assertThat(remove()).isEqualTo(Empty.INSTANCE);
    }

    @Test
    void reportsFirstRejection() {
        nodes.at(OWN, request -> {
            throw new PeerRejectedException("there is no node n9");
        });

        assertThatThrownBy(this::remove)
                .hasMessage("there is no node n9")
                .asInstanceOf(InstanceOfAssertFactories.type(ClusterException.class))
                .returns(true, ClusterException::isRejection);
    }

    @Test
    void doesNotRetryRequestWithUnknownOutcome() {
        nodes.at(OWN, request -> {
                    throw new TimeoutException("no answer in 15 s");
                })
                .at(OTHER, request -> DONE);

        assertThatThrownBy(this::remove)
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("the outcome of the request is unknown");
        assertThat(nodes.requests()).hasSize(1);
        assertThat(client.call(Call.of(AdminCommands.SHARD_LIST)).shards()).isEmpty();
    }

    @Test
    void listsAllNodesWhenNoneResponds() {
        assertThatThrownBy(this::remove)
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("no node of the cluster responded")
                .hasMessageContaining("n1 (127.0.0.1:7400)")
                .hasMessageContaining("n2 (127.0.0.1:7401)");
    }

    @Test
    void reportsNodeThatSendsInvalidResponse() {
        nodes.at(OWN, request -> "[]".getBytes(UTF_8));

        assertThatThrownBy(() -> client.call(Call.of(AdminCommands.STATUS, new StatusRequest(false))))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("n1 (127.0.0.1:7400) sent a response that this version cannot parse");
    }

    private Empty remove() {
        return client.call(Call.of(AdminCommands.REMOVE, new NodeRequest("n9")));
    }

    private static ClusterConfiguration cluster() {
        var nodes = new LinkedHashMap<String, NodeAddress>();
        nodes.put("n2", OTHER);
        nodes.put("n1", OWN);
        return new ClusterConfiguration(new UUID(1, 1), "n1", nodes);
    }
}
