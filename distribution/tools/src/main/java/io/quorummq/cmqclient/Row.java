/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.util.List;
import java.util.Map;

/** A {@link ResponseRow} under the name that was released with the JUnit extensions. */
public record Row(Map<String, Object> members) {
    /** Returns a field as a string, or an empty string if it is missing. */
    public String text(String name) {
        return new ResponseRow(members).text(name);
    }

    /** Returns an integer field, or 0 if it is missing. */
    public long number(String name) {
        return new ResponseRow(members).number(name);
    }

    /** Returns whether a flag field has the value 1. */
    public boolean is(String name) {
        return new ResponseRow(members).is(name);
    }

    /** Returns the objects in a list field, or an empty list if it is missing. */
    public List<Row> rows(String name) {
        return allOf(new ResponseRow(members).rows(name));
    }

    static List<Row> allOf(List<ResponseRow> rows) {
        return rows.stream().map(row -> new Row(row.members())).toList();
    }
}
