/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.fail;

import java.util.List;
import java.util.stream.Collectors;

/** A table with one row per line, which reports only the rows that differ. */
record TextTable(String text) {
    void assertEquals(String description, String expected) {
        var rows = text.lines().toList();
        var expectedRows = expected.lines().toList();
        if (!rows.equals(expectedRows)) {
            fail(
                    "%s differs.%nExpected:%n%s%nbut was:%n%s",
                    description, only(expectedRows, rows), only(rows, expectedRows));
        }
    }

    private static String only(List<String> rows, List<String> others) {
        return rows.stream().filter(row -> !others.contains(row)).collect(Collectors.joining("\n"));
    }
}
