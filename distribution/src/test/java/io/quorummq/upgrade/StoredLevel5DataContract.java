/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSException;
import java.util.List;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.Test;

/** The compatibility tests for the data that {@code FillLevel5.java} stored, with each release from feature level 5. */
abstract class StoredLevel5DataContract extends StoredLevel4DataContract {
    StoredLevel5DataContract(ReleaseFixtures release, StoredCluster cluster, List<String> furtherQueues) {
        super(release, cluster, furtherQueues);
    }

    @Test
    void preparedTransactionsAcrossShardsCanBeCompleted() throws JMSException, XAException {
        assertThat(farInputMessages()).isEqualTo(2);

        try (var tenant = new StoredSpreadTenant(cluster.acceptorPort())) {
            tenant.assertPreparedTransactionsCanBeCompleted();
        }

        await().atMost(WAIT).untilAsserted(() -> assertThat(farInputMessages()).isZero());
    }

    /** Counts the messages on the other shard, including those that a prepared transaction has received. */
    private long farInputMessages() {
        var queue = call("GetQueueAttributes queueName=far-input tenant=spread");
        return queue.number("activeMsgNum") + queue.number("inactiveMsgNum");
    }

    @Test
    void subscriptionOnAnotherShardResumes() throws JMSException {
        try (var tenant = new StoredSpreadTenant(cluster.acceptorPort())) {
            tenant.assertSubscriptionResumes();
        }
    }

    @Test
    void pluginCompiledAgainstTheReleaseStillRuns() throws JMSException {
        try (var tenant = new StoredSpreadTenant(cluster.acceptorPort())) {
            tenant.assertPluginRuns(cluster.homes());
        }
    }
}
