/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.artemis.extension.BuiltInRouting;
import io.quorummq.core.artemis.storage.DiskLimit;
import java.util.LinkedHashSet;
import java.util.Objects;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.server.JournalType;

/** Applies QuorumMQ's disk and journal defaults to a {@code broker.xml} that does not specify these settings. */
final class ArtemisDefaults {
    private static final int DISK_SCAN_MILLIS = 500;
    private static final int JOURNAL_POOL_FILES = 2;
    private static final int JOURNAL_COMPACT_MIN_FILES = 5;

    /**
     * The initial size of a queue's buffer, which grows as needed. Artemis' default of 8,192 takes 32 KB, more than the
     * rest of a queue.
     */
    private static final int QUEUE_BUFFER_MESSAGES = 64;

    private ArtemisDefaults() {}

    /**
     * Sets the defaults before the file is parsed, so that the file can override them. If the file limits disk usage by
     * percentage, that limit applies unless the file also specifies a minimum of free bytes.
     */
    static void applyBeforeParsing(Configuration artemis, boolean hasDiskShare) {
        // Otherwise Artemis would look for its native journal library and log at every start that it is missing.
        artemis.setJournalType(JournalType.NIO)
                .setConfigurationFileRefreshPeriod(-1)
                .setCriticalAnalyzer(false)
                .setJournalPoolFiles(JOURNAL_POOL_FILES)
                .setJournalCompactMinFiles(JOURNAL_COMPACT_MIN_FILES)
                .setDiskScanPeriod(DISK_SCAN_MILLIS)
                .setMinDiskFree(hasDiskShare ? -1 : DiskLimit.DEFAULT_FREE_BYTES)
                // Preserves the order of the file.
                .setAcceptorConfigurations(new LinkedHashSet<>());
    }

    /** Sets the address defaults that the parsed file does not override. */
    static void applyAfterParsing(Configuration artemis) {
        BuiltInRouting.addTo(artemis);
        var all = Objects.requireNonNull(artemis.getAddressSettings()
                .get(artemis.getWildcardConfiguration().getAnyWordsString()));
        if (all.getInitialQueueBufferSize() == null) {
            all.setInitialQueueBufferSize(QUEUE_BUFFER_MESSAGES);
        }
    }
}
