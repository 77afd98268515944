/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;

/**
 * One version of the cluster's live settings.
 *
 * @param number counts from 1; revision 0 holds the settings of the leader's {@code broker.xml} before the first change
 * @param summary the entries that differ from the previous revision, on one line
 * @param xml the settings, with unresolved placeholders
 */
public record ConfigRevision(long number, Instant time, String author, String summary, String xml) {
    /** The limit for the UTF-8 form of {@link #xml()}. */
    public static final int XML_BYTES_MAX = 1_000_000;

    /** Everything but the XML. */
    public record Header(
            @JsonProperty("revision") long number,
            @JsonProperty("timeMillis") Instant time,
            String author,
            String summary) {}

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
        var header = JsonCodec.parse(text.substring(0, end), Header.class);
        return new ConfigRevision(
                header.number(), header.time(), header.author(), header.summary(), text.substring(end + 1));
    }

    /** Returns the form in which the revision is stored and sent: a line of JSON, followed by the XML. */
    public String text() {
        return JsonCodec.text(header()) + "\n" + xml;
    }

    public Header header() {
        return new Header(number, time, author, summary);
    }

    /** Omits the XML, which may contain passwords. */
    @Override
    public String toString() {
        return "configuration revision " + number;
    }
}
