/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One version of the cluster's live settings.
 *
 * @param number counts from 1; revision 0 holds the settings of the leader's {@code broker.xml} before the first change
 * @param summary the entries that differ from the previous revision, on one line
 * @param xml the settings, with unresolved placeholders; empty in a {@link ConfigHistory}
 */
public record ConfigRevision(long number, Instant time, String author, String summary, String xml) {
    /** The limit for the UTF-8 form of {@link #xml()}. */
    public static final int XML_BYTES_MAX = 1_000_000;

    /**
     * Parses the result of {@link #text()}.
     *
     * @throws IllegalArgumentException if the text is not a revision
     */
    public static ConfigRevision parse(String text) {
        var end = text.indexOf('\n');
        if (end < 0) {
            throw new IllegalArgumentException("the configuration revision has no header line");
        }
        return of(Json.of(Json.parse(text.substring(0, end).getBytes(UTF_8))), text.substring(end + 1));
    }

    static ConfigRevision of(Json header, String xml) {
        return new ConfigRevision(
                header.number("revision"),
                Instant.ofEpochMilli(header.number("timeMillis")),
                header.text("author"),
                header.text("summary"),
                xml);
    }

    /** Returns the form in which the revision is stored and sent: a line of JSON, followed by the XML. */
    public String text() {
        return new String(Json.bytes(header()), UTF_8) + "\n" + xml;
    }

    /** Returns everything but the XML as the members of a JSON object. */
    public Map<String, Object> header() {
        var members = new LinkedHashMap<String, Object>();
        members.put("revision", number);
        members.put("timeMillis", time.toEpochMilli());
        members.put("author", author);
        members.put("summary", summary);
        return members;
    }

    /** Omits the XML, which may contain passwords. */
    @Override
    public String toString() {
        return "configuration revision " + number;
    }
}
