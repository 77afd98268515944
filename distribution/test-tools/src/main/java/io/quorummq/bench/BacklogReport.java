/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The results of {@code bench backlog}, as a table or as JSON. */
record BacklogReport(List<Step> steps, Duration drain, BacklogLedger.Balance balance) implements ClusterReport {
    static final String HEADER =
            "     messages  disk MB  heap MB  restarted MB  send p50 ms  send p99 ms  restart ms   count ms  browse ms";

    BacklogReport {
        steps = List.copyOf(steps);
    }

    boolean isClean() {
        return balance.isClean();
    }

    @Override
    public void print(PrintWriter out) {
        out.println(HEADER);
        steps.forEach(step -> out.println(step.row()));
        out.println();
        out.println("heap MB, restarted MB: the live heap before the kill and after the restart");
        out.printf(Locale.ROOT, "drained in %,d s: %s%n", drain.toSeconds(), balance.describe());
        out.flush();
    }

    @Override
    public void printJson(PrintWriter out) throws IOException {
        try (var json = JsonReport.JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeBooleanField("clean", isClean());
            json.writeArrayFieldStart("steps");
            for (var step : steps) {
                json.writeStartObject();
                json.writeNumberField("messages", step.messages());
                json.writeNumberField("diskBytes", step.diskBytes());
                json.writeNumberField("heapBytes", step.heapBytes());
                json.writeNumberField("restartedHeapBytes", step.restartedHeapBytes());
                json.writeNumberField("sendP50Micros", step.sendP50Micros());
                json.writeNumberField("sendP99Micros", step.sendP99Micros());
                json.writeNumberField("restartMillis", step.restart().toMillis());
                json.writeNumberField("countMillis", step.count().toMillis());
                json.writeNumberField("browseMillis", step.browse().toMillis());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberField("drainMillis", drain.toMillis());
            balance.write(json);
            json.writeEndObject();
        }
        out.println();
        out.flush();
    }

    /** The measurements at one size of the backlog. */
    record Step(
            long messages,
            long diskBytes,
            long heapBytes,
            long restartedHeapBytes,
            long sendP50Micros,
            long sendP99Micros,
            Duration restart,
            Duration count,
            Duration browse) {
        String row() {
            return String.format(
                    Locale.ROOT,
                    "%,13d %,8d %,8d %,13d %12.2f %12.2f %,11d %,10d %,10d",
                    messages,
                    diskBytes >> 20,
                    heapBytes >> 20,
                    restartedHeapBytes >> 20,
                    sendP50Micros / 1e3,
                    sendP99Micros / 1e3,
                    restart.toMillis(),
                    count.toMillis(),
                    browse.toMillis());
        }
    }
}
