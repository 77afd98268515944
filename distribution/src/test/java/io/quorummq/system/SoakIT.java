/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.tenant.NameRange;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the same work under ever new names on nodes that never restart, and checks that their usage levels off. A new
 * leader has a new engine, which would hide the leaks of the old one. Shard 0 therefore keeps its leader, while that of
 * shard 1 changes in every cycle.
 *
 * <p>It fails if the median heap, native memory, thread count, descriptor count, disk usage or CPU time per message in
 * the last quarter of the run is more than 10% above that in the second. {@code -Dquorummq.test.soak.minutes=} sets its
 * length.
 */
@LongGroup.Soak
final class SoakIT {
    private static final Logger LOG = LoggerFactory.getLogger(SoakIT.class);
    private static final Duration TIME = Duration.ofMinutes(Long.getLong("quorummq.test.soak.minutes", 20));
    private static final int HEAP_MEGABYTES = 512;
    private static final int VISITS_PER_CYCLE = 10;

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void usageLevelsOff(@TempDir Path directory) throws Exception {
        // The whole heap is resident from the start, so that the rest of the resident memory is native.
        var settings = TestCluster.in(directory)
                .settings()
                .withJavaOptions("-Xms%1$dm -Xmx%1$dm -XX:+AlwaysPreTouch".formatted(HEAP_MEGABYTES));
        var usage = new UsageTrend(HEAP_MEGABYTES);
        new TestCluster(settings).use(cluster -> {
            start(cluster);
            var clients = new PassingClients(cluster);
            var end = System.nanoTime() + TIME.toNanos();
            for (var cycle = 0; cycle < UsageTrend.SAMPLES_MIN || System.nanoTime() - end < 0; cycle++) {
                usage.begin(cluster.nodes(), clients.messages());
                runCycle(cluster, clients, cycle);
                LOG.info("Cycle {}: {}", cycle, usage.end(cluster.nodes(), clients.messages()));
            }
            cluster.requireAlive();
        });
        LOG.info("The medians of the four quarters: {}", usage.quarters());
        assertThat(usage.growth()).isEqualTo(Map.of());
    }

    private static void start(LocalCluster cluster) throws Exception {
        cluster.disableLeaderBalancing();
        cluster.disableAutomaticSplits();
        cluster.allowPlaintextRest();
        for (var node : cluster.nodes()) {
            new BrokerXmlEditor(node.home()).replace("protocols=CORE,AMQP", "protocols=MQTT,STOMP,CORE,AMQP");
        }
        cluster.startAll();
        cluster.awaitHealthy(PATIENCE);
        cluster.shards().allowSpread("default");
        cluster.shards().split("default", NameRange.ofPrefix(PassingClients.FAR));
    }

    private static void runCycle(LocalCluster cluster, PassingClients clients, int cycle) throws Exception {
        for (var visit = 0; visit < VISITS_PER_CYCLE; visit++) {
            clients.visit();
        }
        clients.visitAsNewTenant(cycle % 2);
        var nodes = cluster.nodes();
        var next = nodes.get((nodes.indexOf(cluster.awaitLeader(1, PATIENCE)) + 1) % nodes.size());
        clients.stayDuring(() -> {
            cluster.shards().transfer(1, next);
            cluster.awaitHealthy(PATIENCE);
        });
    }
}
