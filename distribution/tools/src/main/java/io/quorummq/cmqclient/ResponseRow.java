/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.util.List;
import java.util.Map;

/** A JSON object from a response of the CMQ API, such as one row of a listing, with access to its fields by name. */
public record ResponseRow(Map<String, Object> members) {
    /** Returns a field as a string, or an empty string if it is missing. */
    public String text(String name) {
        return CmqReply.text(members, name);
    }

    /** Returns an integer field, or 0 if it is missing. */
    public long number(String name) {
        return CmqReply.number(members, name);
    }

    /** Returns whether a flag field has the value 1. */
    public boolean is(String name) {
        return number(name) == 1;
    }

    /** Returns the members of an object field, or an empty map if it is missing. */
    @SuppressWarnings("unchecked") // The parser only creates maps with string keys.
    public Map<String, Object> object(String name) {
        return members.get(name) instanceof Map<?, ?> object ? (Map<String, Object>) object : Map.of();
    }

    /** Returns the objects in a list field, or an empty list if it is missing. */
    public List<ResponseRow> rows(String name) {
        return CmqReply.objects(members, name).stream().map(ResponseRow::new).toList();
    }
}
