/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the instance directories of release 0.4.0 open with all their data, including what
 * {@code FillLevel5.java} stored.
 */
@ParameterizedClass
@MethodSource("clusters")
final class StoredLevel5DataTest extends StoredLevel4DataContract {
    @TempDir
    private static Path directory = Path.of("");

    StoredLevel5DataTest(StoredCluster cluster) {
        super(ReleaseFixtures.V0_4_0, cluster);
    }

    static Stream<StoredCluster> clusters() {
        return clustersOf(ReleaseFixtures.V0_4_0, directory);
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
