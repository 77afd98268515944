/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import java.util.LinkedHashSet;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.DiskFullMessagePolicy;

/** What a {@code broker.xml} of ours says of the disk and the journal, for files that say nothing of it. */
final class UsualSettings {
    static final long MIN_DISK_FREE_BYTES = 256L << 20;

    private static final int DISK_SCAN_MILLIS = 500;
    private static final int JOURNAL_POOL_FILES = 2;
    private static final int JOURNAL_COMPACT_MIN_FILES = 5;

    /** The buffer grows as needed. Artemis' default of 8,192 takes 32 KB, more than all the rest of a queue. */
    private static final int QUEUE_BUFFER_MESSAGES = 64;

    private UsualSettings() {}

    /** Before the file is read, which goes on from these; a share of the disk that it allows counts when it names no bytes. */
    static void before(Configuration artemis, boolean hasDiskShare) {
        // Artemis would look for its native journal, and say at every start that it is not there
        artemis.setJournalType(JournalType.NIO)
                .setConfigurationFileRefreshPeriod(-1)
                .setJournalPoolFiles(JOURNAL_POOL_FILES)
                .setJournalCompactMinFiles(JOURNAL_COMPACT_MIN_FILES)
                .setDiskScanPeriod(DISK_SCAN_MILLIS)
                .setMinDiskFree(hasDiskShare ? -1 : MIN_DISK_FREE_BYTES)
                // in the order of the file
                .setAcceptorConfigurations(new LinkedHashSet<>());
    }

    /** Senders are refused when the disk is full, and not left waiting, unless the file says so. */
    static void after(Configuration artemis) {
        var all = artemis.getAddressSettings()
                .computeIfAbsent(
                        artemis.getWildcardConfiguration().getAnyWordsString(), match -> new AddressSettings());
        if (all.getDiskFullMessagePolicy() == null) {
            all.setDiskFullMessagePolicy(DiskFullMessagePolicy.FAIL);
        }
        if (all.getInitialQueueBufferSize() == null) {
            all.setInitialQueueBufferSize(QUEUE_BUFFER_MESSAGES);
        }
    }
}
