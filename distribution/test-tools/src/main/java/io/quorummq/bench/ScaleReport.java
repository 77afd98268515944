/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;

/** The results of {@code bench scale}, as a table or as JSON. */
record ScaleReport(ScaleSettings settings, List<Round> rounds) implements ClusterReport {

    ScaleReport {
        rounds = List.copyOf(rounds);
    }

    boolean isClean() {
        return rounds.stream()
                .allMatch(round -> round.baseline().failures().isEmpty()
                        && round.measured().failures().isEmpty());
    }

    /** Returns whether nothing failed and there is a ratio for every kind of producer. */
    boolean isConclusive() {
        return isClean()
                && settings.sends().stream().allMatch(sends -> summary(sends).isPresent());
    }

    private boolean counts(Round round) {
        return round.baseline().flaw(settings.cpu()).isEmpty()
                && round.measured().flaw(settings.cpu()).isEmpty();
    }

    /** Summarizes the rounds that count, if there are any. */
    Optional<Summary> summary(ScaleSettings.Sends sends) {
        var counted = rounds.stream()
                .filter(round -> round.sends() == sends && counts(round))
                .toList();
        return counted.isEmpty() ? Optional.empty() : Optional.of(new Summary(counted));
    }

    @Override
    public void print(PrintWriter out) {
        out.println(String.format(
                        Locale.ROOT,
                        "%-9s %5s  %-19s %10s %8s %9s %9s %9s %5s  %s",
                        "sends",
                        "round",
                        "cluster",
                        "messages/s",
                        "node us",
                        "per entry",
                        "throttled",
                        "generator",
                        "spare",
                        "")
                .stripTrailing());
        for (var round : rounds) {
            printRow(out, round, settings.baseline(), round.baseline());
            printRow(out, round, settings.measured(), round.measured());
        }
        out.println();
        out.println(
                "node us: CPU microseconds of the busiest node per message; per entry: messages per Raft log entry;");
        out.println(
                "throttled: periods in which that node used up its quota; generator, spare: cores used and left idle");
        out.println();
        out.println(String.format(
                Locale.ROOT,
                "%s compared with %s, at %.2f cores per node over %s",
                settings.measured(),
                settings.baseline(),
                settings.cpu(),
                settings.protocol()));
        if (settings.loadsOnlyDataShards()) {
            out.println(
                    "only data shards carry load and are counted; each cluster also has shard 0, which is on every node");
        }
        for (var sends : settings.sends()) {
            out.println(sends + ": " + summary(sends).map(this::describe).orElse("no round counts"));
        }
        out.flush();
    }

    private void printRow(PrintWriter out, Round round, ScaleSettings.ClusterSize size, ScaleMeasurement result) {
        out.println(String.format(
                        Locale.ROOT,
                        "%-9s %5d  %-19s %,10.0f %8.1f %9.1f %8.0f%% %9.2f %5.2f  %s",
                        round.sends(),
                        round.number(),
                        size,
                        result.messagesPerSecond(),
                        result.busiestNodeMicrosPerMessage(),
                        result.messagesPerEntry(),
                        100 * result.cpu().throttledShare(),
                        result.cpu().generator(),
                        result.cpu().spare(),
                        result.flaw(settings.cpu())
                                .map(flaw -> "not counted: " + flaw)
                                .orElse(""))
                .stripTrailing());
    }

    private String describe(Summary summary) {
        var ratios = summary.ratios();
        var error = summary.standardError();
        return String.format(
                Locale.ROOT,
                "%.2f times (%.2f to %.2f%s) in %d of %d rounds; %,.0f and %,.0f messages/s",
                ratios.getAverage(),
                ratios.getMin(),
                ratios.getMax(),
                error.isPresent() ? String.format(Locale.ROOT, ", standard error %.2f", error.getAsDouble()) : "",
                ratios.getCount(),
                settings.rounds(),
                summary.messagesPerSecond(Round::measured),
                summary.messagesPerSecond(Round::baseline));
    }

    @Override
    public void printJson(PrintWriter out) throws IOException {
        try (var json = JsonReport.JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeBooleanField("clean", isClean());
            json.writeNumberField("coresPerNode", settings.cpu());
            json.writeStringField("protocol", settings.protocol().toString());
            json.writeStringField("through", settings.isThroughLeader() ? "leader" : "any");
            json.writeBooleanField("onlyDataShards", settings.loadsOnlyDataShards());
            json.writeArrayFieldStart("rounds");
            for (var round : rounds) {
                json.writeStartObject();
                json.writeNumberField("round", round.number());
                json.writeStringField("sends", round.sends().toString());
                json.writeBooleanField("counted", counts(round));
                write(json, "baseline", settings.baseline(), round.baseline());
                write(json, "measured", settings.measured(), round.measured());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeArrayFieldStart("summary");
            for (var sends : settings.sends()) {
                var summary = summary(sends);
                if (summary.isPresent()) {
                    write(json, sends, summary.get());
                }
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        out.println();
        out.flush();
    }

    private void write(JsonGenerator json, String name, ScaleSettings.ClusterSize size, ScaleMeasurement result)
            throws IOException {
        json.writeObjectFieldStart(name);
        json.writeNumberField("nodes", size.nodes());
        json.writeNumberField("shards", size.shards());
        json.writeNumberField("messagesPerSecond", result.messagesPerSecond());
        json.writeNumberField("busiestNodeCpuMicrosPerMessage", result.busiestNodeMicrosPerMessage());
        json.writeNumberField("messagesPerEntry", result.messagesPerEntry());
        json.writeNumberField("throttledShare", result.cpu().throttledShare());
        json.writeArrayFieldStart("nodeCores");
        for (double cores : result.cpu().nodes()) {
            json.writeNumber(cores);
        }
        json.writeEndArray();
        json.writeNumberField("generatorCores", result.cpu().generator());
        json.writeNumberField("spareCores", result.cpu().spare());
        json.writeStringField("notCountedBecause", result.flaw(settings.cpu()).orElse(null));
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, ScaleSettings.Sends sends, Summary summary) throws IOException {
        var ratios = summary.ratios();
        json.writeStartObject();
        json.writeStringField("sends", sends.toString());
        json.writeNumberField("countedRounds", ratios.getCount());
        json.writeNumberField("baselineMessagesPerSecond", summary.messagesPerSecond(Round::baseline));
        json.writeNumberField("measuredMessagesPerSecond", summary.messagesPerSecond(Round::measured));
        json.writeNumberField("ratio", ratios.getAverage());
        json.writeNumberField("ratioMin", ratios.getMin());
        json.writeNumberField("ratioMax", ratios.getMax());
        JsonReport.optional(json, "ratioStandardError", summary.standardError());
        json.writeEndObject();
    }

    /** The same load on both clusters, one immediately after the other. */
    record Round(int number, ScaleSettings.Sends sends, ScaleMeasurement baseline, ScaleMeasurement measured) {
        double ratio() {
            return measured.messagesPerSecond() / baseline.messagesPerSecond();
        }
    }

    /** The statistics of one or more rounds. */
    record Summary(List<Round> rounds) {
        DoubleSummaryStatistics ratios() {
            return rounds.stream().mapToDouble(Round::ratio).summaryStatistics();
        }

        /** Returns the standard error of the mean ratio, which takes at least two rounds. */
        OptionalDouble standardError() {
            var mean = ratios().getAverage();
            var squares = rounds.stream()
                    .mapToDouble(round -> Math.pow(round.ratio() - mean, 2))
                    .sum();
            return rounds.size() == 1
                    ? OptionalDouble.empty()
                    : OptionalDouble.of(Math.sqrt(squares / (rounds.size() - 1) / rounds.size()));
        }

        double messagesPerSecond(Function<Round, ScaleMeasurement> cluster) {
            return rounds.stream()
                    .map(cluster)
                    .mapToDouble(ScaleMeasurement::messagesPerSecond)
                    .average()
                    .orElseThrow();
        }
    }
}
