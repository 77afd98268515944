/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import io.quorummq.control.protocol.ClusterFeatureLevels;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * The configuration fingerprint and feature level (data format version) of the most recent leader, stored in the
 * replicated files. Each new leader reads this record before it writes anything.
 *
 * @param label the label of the node that was the leader
 * @param level the cluster's feature level; see {@code docs/decisions/0019-feature-levels.md}
 * @param foundingLevel the level at which the cluster was created, or 0 if that was not recorded
 */
public record LastLeaderRecord(String label, BrokerConfigFingerprint behaviour, int level, int foundingLevel) {

    /**
     * Stored in a property that the first release parses as a number. A node of that release then fails to become the
     * leader and reports this text as the reason.
     */
    private static final String TOO_OLD = "this node's version is too old for its cluster";

    private static final String LEADER = "leader";
    private static final String HASH = "hash";
    private static final String LEVEL = "level";
    private static final String FOUNDING_LEVEL = "founding-level";
    private static final String JOURNAL_FILE_BYTES = "journal-file-bytes";
    /** The property from which nodes that support feature levels read the journal file size. */
    private static final String JOURNAL_FILE_SIZE = "journal-file-size";

    /** Parses a record written by {@link #text} or by the first release. */
    public static LastLeaderRecord of(String text) {
        var properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var journalFileBytes =
                properties.getProperty(JOURNAL_FILE_SIZE, properties.getProperty(JOURNAL_FILE_BYTES, "0"));
        return new LastLeaderRecord(
                properties.getProperty(LEADER, "?"),
                new BrokerConfigFingerprint(properties.getProperty(HASH, ""), Long.parseLong(journalFileBytes)),
                Integer.parseInt(properties.getProperty(LEVEL, Integer.toString(ClusterFeatureLevels.FIRST_LEVEL))),
                Integer.parseInt(properties.getProperty(FOUNDING_LEVEL, "0")));
    }

    /** Returns the stored form of this record. */
    public String text() {
        var journalFileBytes = Long.toString(behaviour.journalFileBytes());
        return String.join(
                "\n",
                LEADER + "=" + label,
                HASH + "=" + behaviour.hash(),
                JOURNAL_FILE_BYTES + "=" + TOO_OLD,
                JOURNAL_FILE_SIZE + "=" + journalFileBytes,
                LEVEL + "=" + level,
                foundingLevel == 0 ? "" : FOUNDING_LEVEL + "=" + foundingLevel + "\n");
    }
}
