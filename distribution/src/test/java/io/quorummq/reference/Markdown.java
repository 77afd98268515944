/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.reference;

import java.util.List;
import java.util.stream.Collectors;

/** Formats text and tables as Markdown. */
final class Markdown {
    private Markdown() {}

    /** Joins lines of plain text into one sentence or paragraph, and escapes the characters that Markdown interprets. */
    static String sentence(String... lines) {
        var text = String.join(" ", lines).replaceAll("\\s+", " ").strip().replaceAll("[\\\\*<]", "\\\\$0");
        return text.isEmpty() || text.endsWith(".") ? text : text + ".";
    }

    static String code(String text) {
        return "`" + text + "`";
    }

    static String table(List<String> header, List<List<String>> rows) {
        return row(header) + "|---".repeat(header.size()) + "|\n"
                + rows.stream().map(Markdown::row).collect(Collectors.joining());
    }

    private static String row(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.isEmpty() ? " " : " " + cell.replace("|", "\\|") + " ")
                .collect(Collectors.joining("|", "|", "|\n"));
    }
}
