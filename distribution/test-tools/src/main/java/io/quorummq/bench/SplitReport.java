/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/**
 * The results of {@code bench split}, as a table or as JSON.
 *
 * @param sent the number of messages in the backlog at the beginning
 * @param stored the number of messages in the backlog after the split
 */
record SplitReport(long sent, long stored, Pauses failover, Pauses split) implements ClusterReport {
    boolean isClean() {
        return sent == stored;
    }

    @Override
    public void print(PrintWriter out) {
        out.println("event     total ms  moving tenant ms  staying tenant ms");
        failover.print(out, "failover");
        split.print(out, "split");
        out.println();
        out.println("tenant ms: the longest time for which a producer of the tenant had no confirmation");
        out.printf(
                Locale.ROOT, "%,d messages before, %,d after the split%s%n", sent, stored, isClean() ? "" : "  FAILED");
        out.flush();
    }

    @Override
    public void printJson(PrintWriter out) throws IOException {
        try (var json = JsonReport.JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeBooleanField("clean", isClean());
            json.writeNumberField("messagesBefore", sent);
            json.writeNumberField("messagesAfter", stored);
            failover.write(json, "failover");
            split.write(json, "split");
            json.writeEndObject();
        }
        out.println();
        out.flush();
    }

    /** How long an event took until all producers were served again, and the longest wait of each tenant's producers. */
    record Pauses(Duration total, Duration moving, Duration staying) {
        private void print(PrintWriter out, String event) {
            out.printf(
                    Locale.ROOT,
                    "%-8s %,9d %,17d %,18d%n",
                    event,
                    total.toMillis(),
                    moving.toMillis(),
                    staying.toMillis());
        }

        private void write(JsonGenerator json, String event) throws IOException {
            json.writeObjectFieldStart(event);
            json.writeNumberField("totalMillis", total.toMillis());
            json.writeNumberField("movingTenantPauseMillis", moving.toMillis());
            json.writeNumberField("stayingTenantPauseMillis", staying.toMillis());
            json.writeEndObject();
        }
    }
}
