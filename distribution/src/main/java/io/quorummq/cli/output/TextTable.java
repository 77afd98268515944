/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** Formats rows of text as a table, with each column as wide as its longest cell. */
public record TextTable(List<List<String>> rows) {
    public List<String> lines(IntPredicate isRightAligned) {
        var widths = new int[rows.get(0).size()];
        for (var row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        var lines = new ArrayList<String>();
        for (var row : rows) {
            var line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                var gap = " ".repeat(widths[i] - row.get(i).length());
                line.append(isRightAligned.test(i) ? gap + row.get(i) : row.get(i) + gap)
                        .append("  ");
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
