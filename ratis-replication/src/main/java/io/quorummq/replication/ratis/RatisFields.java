/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import static io.quorummq.core.reflect.PrivateField.named;
import static io.quorummq.core.reflect.PrivateField.type;

import io.quorummq.core.reflect.PrivateField;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorageImpl;

/**
 * All private fields of Ratis that QuorumMQ accesses. The comment of each gives the reason, and
 * {@code UpstreamFingerprintTest} limits their number.
 */
public final class RatisFields {
    private static final Class<?> SERVER = type("org.apache.ratis.server.impl.RaftServerProxy");
    private static final Class<?> DIVISION = type("org.apache.ratis.server.impl.RaftServerImpl");

    /** Leads to the file that holds the term and the vote. */
    static final PrivateField META_FILE = named(RaftStorageImpl.class, "metaFile");
    /** Replaced by a file whose directory is fsynced, because a node could otherwise vote twice in one term. */
    static final PrivateField META_FILE_REFERENCE = named(META_FILE.field().getType(), "ref");
    /** Stopped before the log is closed, because the two can deadlock. */
    static final PrivateField CACHE_EVICTION = named(SegmentedRaftLog.class, "cacheEviction");
    /** Stopped, because it makes a leader step down after every JVM pause, and closes the server after a long one. */
    static final PrivateField PAUSE_MONITOR = named(SERVER, "pauseMonitor");
    /** Replaced so that the election timeouts can adapt. */
    static final PrivateField DIVISION_PROPERTIES = named(DIVISION, "divisionProperties");
    /** Cleared so that the first election also uses the adaptive timeouts. */
    static final PrivateField IS_FIRST_ELECTION = named(DIVISION, "firstElectionSinceStartup");

    private RatisFields() {}
}
