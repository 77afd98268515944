/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ClusterReportTest {
    private static final BacklogLedger.Balance COMPLETE = new BacklogLedger.Balance(10_000, 10_000, true);
    private static final BacklogLedger.Balance ONE_LOST = new BacklogLedger.Balance(10_000, 9999, false);
    private static final FailoverReport.Failovers EMPTY =
            new FailoverReport.Failovers(millis(900, 500, 600), List.of(), 40L << 20);

    @Test
    void failoverReportComparesMediansWithTheEmptyCluster() {
        assertThat(text(failover(COMPLETE))).isEqualToNormalizingNewlines("""
                case         median ms    min ms    max ms   ratio  leader heap MB
                empty              600       500       900    1.00              40
                idle queues      3,000     2,000     9,000    5.00              90
                backlog            900       700     1,500    1.50              60
                dead letters       600       500       900    1.00              40

                ms: the longest time without a confirmed send; kills per case: 3
                1,024 idle queues take 51,200 bytes of the leader's heap each
                a queue with a backlog delivers again after 1,200 ms (1,000 to 1,900)
                10,000 messages sent, 10,000 received, each exactly once
                """);
    }

    @Test
    void failoverJsonHasEveryKillAndFailsOnLoss() throws IOException {
        assertThat(failover(COMPLETE).isClean()).isTrue();
        assertThat(json(failover(ONE_LOST))).isEqualToIgnoringWhitespace("""
                {"clean": false,
                 "empty": {"outageMedianMillis": 600, "outageMillis": [900, 500, 600], "ratio": 1.0,
                           "leaderHeapBytes": 41943040},
                 "idleQueues": {"outageMedianMillis": 3000, "outageMillis": [9000, 2000, 3000], "ratio": 5.0,
                                "leaderHeapBytes": 94371840, "queues": 1024, "heapBytesPerQueue": 51200},
                 "backlog": {"outageMedianMillis": 900, "outageMillis": [700, 900, 1500], "ratio": 1.5,
                             "leaderHeapBytes": 62914560,
                             "firstDeliveryMedianMillis": 1200, "firstDeliveryMillis": [1000, 1200, 1900],
                             "sent": 10000, "received": 9999, "exactlyOnce": false},
                 "deadLetters": {"outageMedianMillis": 600, "outageMillis": [900, 500, 600], "ratio": 1.0,
                                 "leaderHeapBytes": 41943040}}
                """);
    }

    @Test
    void failoverReportOmitsSkippedCasesAndAveragesTheMiddleOfAnEvenCount() throws IOException {
        var report = new FailoverReport(
                new FailoverReport.Failovers(millis(900, 500, 700, 600), List.of(), 0),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());

        assertThat(report.isClean()).isTrue();
        assertThat(text(report)).contains(" 650 ").doesNotContain("idle", "backlog");
        assertThat(json(report)).doesNotContain("idle", "backlog");
    }

    @Test
    void backlogReportHasOneRowPerStep() {
        assertThat(text(backlog(COMPLETE))).isEqualToNormalizingNewlines("""
                     messages  disk MB  heap MB  restarted MB  send p50 ms  send p99 ms  restart ms   count ms  browse ms
                       10,000       30       50            45         1.25         9.00       2,500         40         70

                heap MB, restarted MB: the live heap before the kill and after the restart
                drained in 3 s: 10,000 messages sent, 10,000 received, each exactly once
                """);
    }

    @Test
    void backlogJsonHasEveryFigureAndFailsOnLoss() throws IOException {
        assertThat(backlog(COMPLETE).isClean()).isTrue();
        assertThat(json(backlog(ONE_LOST))).isEqualToIgnoringWhitespace("""
                {"clean": false,
                 "steps": [{"messages": 10000, "diskBytes": 31457280, "heapBytes": 52428800,
                            "restartedHeapBytes": 47185920, "sendP50Micros": 1250, "sendP99Micros": 9000,
                            "restartMillis": 2500, "countMillis": 40, "browseMillis": 70}],
                 "drainMillis": 3000, "sent": 10000, "received": 9999, "exactlyOnce": false}
                """);
    }

    private static FailoverReport failover(BacklogLedger.Balance balance) {
        var idle = new FailoverReport.Failovers(millis(9000, 2000, 3000), List.of(), 90L << 20);
        var backlog = new FailoverReport.Failovers(millis(700, 900, 1500), millis(1000, 1200, 1900), 60L << 20);
        return new FailoverReport(
                EMPTY,
                Optional.of(new FailoverReport.IdleQueues(1024, idle)),
                Optional.empty(),
                Optional.of(new FailoverReport.Backlog(backlog, balance)),
                Optional.of(EMPTY));
    }

    private static BacklogReport backlog(BacklogLedger.Balance balance) {
        var step = new BacklogReport.Step(
                10_000,
                30L << 20,
                50L << 20,
                45L << 20,
                1250,
                9000,
                Duration.ofMillis(2500),
                Duration.ofMillis(40),
                Duration.ofMillis(70));
        return new BacklogReport(List.of(step), Duration.ofSeconds(3), balance);
    }

    private static List<Duration> millis(long... values) {
        return LongStream.of(values).mapToObj(Duration::ofMillis).toList();
    }

    private static String text(ClusterReport report) {
        var out = new StringWriter();
        report.print(new PrintWriter(out));
        return out.toString();
    }

    private static String json(ClusterReport report) throws IOException {
        var out = new StringWriter();
        report.printJson(new PrintWriter(out));
        return out.toString();
    }
}
