/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import io.quorummq.cmqclient.ResponseRow;
import java.time.Duration;
import java.util.stream.Collectors;

/** A column of a table that the CLI prints, which shows one JSON member of each row under a heading. */
public record TableColumn(String heading, String member, Kind kind) {
    private static final String UNKNOWN = "-";

    static TableColumn text(String heading, String member) {
        return new TableColumn(heading, member, Kind.TEXT);
    }

    static TableColumn count(String heading, String member) {
        return new TableColumn(heading, member, Kind.COUNT);
    }

    static TableColumn optional(String heading, String member) {
        return new TableColumn(heading, member, Kind.OPTIONAL);
    }

    static TableColumn counts(String heading, String member) {
        return new TableColumn(heading, member, Kind.COUNTS);
    }

    static TableColumn unlessZero(String heading, String member) {
        return new TableColumn(heading, member, Kind.UNLESS_ZERO);
    }

    static TableColumn age(String heading, String member) {
        return new TableColumn(heading, member, Kind.AGE);
    }

    static TableColumn rate(String heading, String member) {
        return new TableColumn(heading, member, Kind.RATE);
    }

    boolean isAlignedRight() {
        return kind != Kind.TEXT && kind != Kind.COUNTS;
    }

    String cell(ResponseRow row, long nowMillis) {
        var text = kind == Kind.COUNTS
                ? row.object(member).entrySet().stream().map(String::valueOf).collect(Collectors.joining(","))
                : row.text(member);
        if (text.isEmpty()) {
            return UNKNOWN;
        }
        return switch (kind) {
            case TEXT, COUNT, COUNTS, RATE, OPTIONAL, UNLESS_ZERO -> Terminal.printable(text);
            case AGE ->
                row.number(member) == 0
                        ? UNKNOWN
                        : new TimeLeft(Duration.ofMillis(Math.max(0, nowMillis - row.number(member)))).span();
        };
    }

    /** The type of a column's values. Rate columns are shown only in watch mode, and optional ones only if a row has a value. */
    public enum Kind {
        TEXT,
        COUNT,
        /** An object with a count for each name. */
        COUNTS,
        AGE,
        RATE,
        OPTIONAL,
        /** A count that is shown only if it is not zero in some row. */
        UNLESS_ZERO
    }
}
