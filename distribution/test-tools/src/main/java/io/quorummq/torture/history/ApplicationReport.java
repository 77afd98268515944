/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings of an {@link ApplicationHistory}, by fault and client library. */
public final class ApplicationReport {
    static final String NO_FAULT = "between faults";
    private static final String ALL = "all";

    private final Map<String, Map<ClientLibrary, Row>> byFault = new TreeMap<>();
    private final Map<ClientLibrary, Row> totals = new EnumMap<>(ClientLibrary.class);
    private final Map<String, Occurrences> violations = new TreeMap<>();
    private final Map<String, Occurrences> exceptions = new TreeMap<>();

    /** Describes each kind of violation. The list is empty if all guarantees held. */
    public synchronized List<String> violations() {
        return describe(violations);
    }

    /** Describes each kind of exception that the applications got. */
    public synchronized List<String> exceptions() {
        return describe(exceptions);
    }

    /** Returns the lines of a Markdown table. It counts all cases, including those that a crash or timeout explains. */
    public synchronized List<String> table(boolean showsEachFault) {
        var lines = new ArrayList<String>();
        var counts = Stream.of(Count.values()).map(Count::toString).collect(Collectors.joining(" | "));
        lines.add("| fault | client | " + counts + " | pause: median, longest ms |");
        lines.add("|---|---|" + "---:|".repeat(Count.values().length + 1));
        if (showsEachFault) {
            byFault.forEach((fault, rows) -> rows.forEach((library, row) -> lines.add(row.format(fault, library))));
        }
        totals.forEach((library, row) -> lines.add(row.format(ALL, library)));
        return lines;
    }

    synchronized void count(String fault, ClientLibrary library, Count count) {
        rows(fault, library).forEach(row -> row.counts.merge(count, 1L, Long::sum));
    }

    synchronized void violation(String fault, ClientLibrary library, Count count, String example) {
        count(fault, library, count);
        violations.merge(fault + ": " + library + ": " + count, new Occurrences(1, example), Occurrences::plus);
    }

    synchronized void paused(String fault, ClientLibrary library, Duration pause) {
        rows(fault, library).forEach(row -> row.pauseMillis.add(pause.toMillis()));
    }

    synchronized void exception(ClientLibrary library, String operation, Exception failure) {
        exceptions.merge(
                library + ": " + operation + " threw " + failure.getClass().getSimpleName(),
                new Occurrences(1, failure.toString()),
                Occurrences::plus);
    }

    private List<Row> rows(String fault, ClientLibrary library) {
        var total = totals.computeIfAbsent(library, _ -> new Row());
        if (fault.equals(NO_FAULT)) {
            return List.of(total);
        }
        var ofFault = byFault.computeIfAbsent(fault, _ -> new EnumMap<>(ClientLibrary.class));
        return List.of(total, ofFault.computeIfAbsent(library, _ -> new Row()));
    }

    private static List<String> describe(Map<String, Occurrences> kinds) {
        var lines = new ArrayList<String>();
        kinds.forEach((kind, found) -> lines.add(kind + ": " + found.count() + ", such as " + found.first()));
        return lines;
    }

    /** The columns of the table. */
    enum Count {
        CONFIRMED,
        LOST,
        STORED_TWICE,
        THREW_BUT_STORED,
        UNFLAGGED_REPEATS,
        REPEATS,
        SILENT_CONSUMERS,
        EXCEPTIONS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    private record Occurrences(long count, String first) {
        Occurrences plus(Occurrences later) {
            return new Occurrences(count + later.count, first);
        }
    }

    private static final class Row {
        final Map<Count, Long> counts = new EnumMap<>(Count.class);
        final List<Long> pauseMillis = new ArrayList<>();

        String format(String fault, ClientLibrary library) {
            var cells = new ArrayList<>(List.of(fault, library.toString()));
            Stream.of(Count.values()).forEach(count -> cells.add(Long.toString(counts.getOrDefault(count, 0L))));
            var sorted = pauseMillis.stream().sorted().toList();
            cells.add(sorted.isEmpty() ? "-" : sorted.get(sorted.size() / 2) + ", " + sorted.getLast());
            return "| " + String.join(" | ", cells) + " |";
        }
    }
}
