/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the load that {@code bench scale} plans and the conclusions that it draws from its measurements. */
final class ScaleReportTest {
    private static final double QUOTA = 0.25;
    private static final ScaleSettings.ClusterSize ONE_SHARD = new ScaleSettings.ClusterSize(3, 1);
    private static final ScaleSettings.ClusterSize THREE_SHARDS = new ScaleSettings.ClusterSize(3, 3);
    private static final ScaleSettings.ClusterSize SIX_NODES = new ScaleSettings.ClusterSize(6, 6);
    private static final List<Integer> LEADERS = List.of(0, 1, 2);

    @Test
    void everyTenantConnectsThroughEveryNode() {
        var settings = settings(false);

        for (var size : List.of(ONE_SHARD, THREE_SHARDS)) {
            assertThat(IntStream.range(0, settings.queues())
                            .mapToObj(queue ->
                                    settings.tenantOf(queue) + " via " + settings.nodeOf(queue, size, LEADERS)))
                    .hasSize(9)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void clientsCanConnectToTheLeaderOfTheirShard() {
        var settings = settings(true);

        assertThat(IntStream.range(0, 6).map(queue -> settings.nodeOf(queue, ONE_SHARD, LEADERS)))
                .containsOnly(0);
        assertThat(IntStream.range(0, 6).map(queue -> settings.nodeOf(queue, THREE_SHARDS, LEADERS)))
                .containsExactly(0, 1, 2, 0, 1, 2);
    }

    @Test
    void largerClusterMovesTheLoadOfBothClustersOffShardZero() {
        var settings = settings(THREE_SHARDS, SIX_NODES, true);
        var leaders = List.of(0, 0, 3, 1, 4, 2, 5);
        var text = new StringWriter();

        new ScaleReport(settings, List.of()).print(new PrintWriter(text));

        assertThat(settings.createdShards(THREE_SHARDS)).isEqualTo(4);
        assertThat(settings.createdShards(SIX_NODES)).isEqualTo(7);
        assertThat(IntStream.range(0, settings.tenants()).map(tenant -> settings.shardOf(tenant, THREE_SHARDS)))
                .containsExactly(1, 2, 3, 1, 2, 3);
        assertThat(IntStream.range(0, 6).map(queue -> settings.nodeOf(queue, SIX_NODES, leaders)))
                .containsExactly(0, 3, 1, 4, 2, 5);
        assertThat(text.toString()).contains("only data shards carry load");
    }

    @Test
    void onlyRoundsThatTheQuotaLimitedCount() throws IOException {
        var report = report(
                measured(1500, QUOTA, 0.5),
                measured(1700, QUOTA, 0.5),
                measured(9000, QUOTA / 2, 0.5),
                measured(9000, QUOTA, 0.02),
                new ScaleMeasurement(9000, 10, usage(QUOTA, 0.5), true, ""));
        var text = new StringWriter();
        var json = new StringWriter();

        report.print(new PrintWriter(text));
        report.printJson(new PrintWriter(json));

        assertThat(report.isConclusive()).isTrue();
        assertThat(text.toString())
                .contains(
                        "streaming: 1.60 times (1.50 to 1.70, standard error 0.10) in 2 of 5 rounds; 1,600 and 1,000 messages/s",
                        "not counted: no node reached its quota",
                        "not counted: the load generator ran out of CPU",
                        "not counted: a shard held an election");
        assertThat(json.toString())
                .contains("\"countedRounds\":2", "\"ratio\":1.6,", "\"busiestNodeCpuMicrosPerMessage\":250.0");
    }

    @Test
    void runFailsWithALostMessageOrWithoutARoundThatCounts() {
        var lossy = new ScaleMeasurement(
                1500, 10, usage(QUOTA, 0.5), false, "1 of 9 confirmed messages were never received");

        assertThat(report(measured(1500, QUOTA, 0.5), lossy).isConclusive()).isFalse();
        assertThat(report(measured(1500, QUOTA, 0)).isConclusive()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --shards=17         | --shards=17, allowed: 1 to 16
        --baseline-nodes=0  | --baseline-nodes=0, allowed: 1 to
        --cpu=1000          | --cpu=1000.0, allowed: at least 0.1
        --protocol=cmq      | --protocol=cmq, allowed: core, amqp
        --sends=batched     | --sends=batched, allowed: streaming, blocking
        """)
    void invalidOptionIsNamed(String option, String error) {
        var options = CommandLine.populateCommand(new ScaleOptions(), option);

        assertThatThrownBy(options::settings).hasMessageStartingWith(error);
    }

    private static ScaleReport report(ScaleMeasurement... measured) {
        return new ScaleReport(
                settings(false),
                IntStream.range(0, measured.length)
                        .mapToObj(n -> new ScaleReport.Round(
                                n + 1, ScaleSettings.Sends.STREAMING, measured(1000, QUOTA, 0.5), measured[n]))
                        .toList());
    }

    private static ScaleMeasurement measured(double rate, double busiestNode, double spare) {
        return new ScaleMeasurement(rate, 10, usage(busiestNode, spare), false, "");
    }

    private static CpuSample.Usage usage(double busiestNode, double spare) {
        return new CpuSample.Usage(List.of(0.05, busiestNode, 0.05), 0.9, 0.5, spare);
    }

    private static ScaleSettings settings(boolean isThroughLeader) {
        return settings(ONE_SHARD, THREE_SHARDS, isThroughLeader);
    }

    private static ScaleSettings settings(
            ScaleSettings.ClusterSize baseline, ScaleSettings.ClusterSize measured, boolean isThroughLeader) {
        return new ScaleSettings(
                baseline,
                measured,
                QUOTA,
                BenchTarget.Protocol.AMQP,
                isThroughLeader,
                List.of(ScaleSettings.Sends.STREAMING),
                1024,
                5,
                Duration.ofSeconds(6),
                Duration.ZERO,
                new LocalClusterOptions().settings());
    }
}
