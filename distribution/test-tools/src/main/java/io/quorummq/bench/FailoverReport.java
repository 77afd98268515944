/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The results of {@code bench failover}, as a table or as JSON. A case that was skipped is empty. */
record FailoverReport(
        Failovers empty,
        Optional<IdleQueues> idle,
        Optional<IdleQueues> withPlugin,
        Optional<Backlog> backlog,
        Optional<Failovers> deadLetters)
        implements ClusterReport {
    boolean isClean() {
        return backlog.isEmpty() || backlog.get().balance().isClean();
    }

    @Override
    public void print(PrintWriter out) {
        out.println("case         median ms    min ms    max ms   ratio  leader heap MB");
        printRow(out, "empty", empty);
        idle.ifPresent(result -> printRow(out, "idle queues", result.failovers()));
        withPlugin.ifPresent(result -> printRow(out, "with plugin", result.failovers()));
        backlog.ifPresent(result -> printRow(out, "backlog", result.failovers()));
        deadLetters.ifPresent(result -> printRow(out, "dead letters", result));
        out.println();
        out.println("ms: the longest time without a confirmed send; kills per case: "
                + empty.outages().size());
        idle.ifPresent(result -> out.printf(
                Locale.ROOT,
                "%,d idle queues take %,d bytes of the leader's heap each%n",
                result.queues(),
                heapBytesPerQueue(result)));
        backlog.ifPresent(result -> {
            var deliveries = result.failovers().deliveries();
            out.printf(
                    Locale.ROOT,
                    "a queue with a backlog delivers again after %,d ms (%,d to %,d)%n",
                    median(deliveries).toMillis(),
                    Collections.min(deliveries).toMillis(),
                    Collections.max(deliveries).toMillis());
            out.println(result.balance().describe());
        });
        out.flush();
    }

    private void printRow(PrintWriter out, String name, Failovers failovers) {
        out.printf(
                Locale.ROOT,
                "%-12s %,9d %,9d %,9d %7.2f %,15d%n",
                name,
                median(failovers.outages()).toMillis(),
                Collections.min(failovers.outages()).toMillis(),
                Collections.max(failovers.outages()).toMillis(),
                ratio(failovers),
                failovers.heapBytes() >> 20);
    }

    @Override
    public void printJson(PrintWriter out) throws IOException {
        try (var json = JsonReport.JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeBooleanField("clean", isClean());
            startCase(json, "empty", empty);
            json.writeEndObject();
            if (idle.isPresent()) {
                startCase(json, "idleQueues", idle.get().failovers());
                json.writeNumberField("queues", idle.get().queues());
                json.writeNumberField("heapBytesPerQueue", heapBytesPerQueue(idle.get()));
                json.writeEndObject();
            }
            if (withPlugin.isPresent()) {
                startCase(json, "withPlugin", withPlugin.get().failovers());
                json.writeEndObject();
            }
            if (backlog.isPresent()) {
                startCase(json, "backlog", backlog.get().failovers());
                writeTimes(json, "firstDelivery", backlog.get().failovers().deliveries());
                backlog.get().balance().write(json);
                json.writeEndObject();
            }
            if (deadLetters.isPresent()) {
                startCase(json, "deadLetters", deadLetters.get());
                json.writeEndObject();
            }
            json.writeEndObject();
        }
        out.println();
        out.flush();
    }

    private void startCase(JsonGenerator json, String name, Failovers failovers) throws IOException {
        json.writeObjectFieldStart(name);
        writeTimes(json, "outage", failovers.outages());
        json.writeNumberField("ratio", ratio(failovers));
        json.writeNumberField("leaderHeapBytes", failovers.heapBytes());
    }

    private static void writeTimes(JsonGenerator json, String name, List<Duration> times) throws IOException {
        json.writeNumberField(name + "MedianMillis", median(times).toMillis());
        json.writeFieldName(name + "Millis");
        json.writeArray(times.stream().mapToLong(Duration::toMillis).toArray(), 0, times.size());
    }

    private double ratio(Failovers failovers) {
        return (double) median(failovers.outages()).toNanos()
                / median(empty.outages()).toNanos();
    }

    private long heapBytesPerQueue(IdleQueues result) {
        return (result.failovers().heapBytes() - empty.heapBytes()) / result.queues();
    }

    private static Duration median(List<Duration> times) {
        var sorted = times.stream().sorted().toList();
        return sorted.get((sorted.size() - 1) / 2)
                .plus(sorted.get(sorted.size() / 2))
                .dividedBy(2);
    }

    /**
     * The measurements of one case.
     *
     * @param outages for each kill, the longest time for which a producer had no confirmation
     * @param deliveries for each kill, the time until a queue of the backlog delivered; empty without a backlog
     * @param heapBytes the leader's live heap before the first kill
     */
    record Failovers(List<Duration> outages, List<Duration> deliveries, long heapBytes) {
        Failovers {
            outages = List.copyOf(outages);
            deliveries = List.copyOf(deliveries);
        }
    }

    /** The case with queues that have neither messages nor clients. */
    record IdleQueues(int queues, Failovers failovers) {}

    /** The case with waiting messages, and the result of draining them after the last kill. */
    record Backlog(Failovers failovers, BacklogLedger.Balance balance) {}
}
