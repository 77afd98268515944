/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import static io.quorummq.core.reflect.PrivateField.named;
import static io.quorummq.core.reflect.PrivateField.type;

import io.quorummq.core.reflect.PrivateField;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorageImpl;

/**
 * All private fields of Ratis that QuorumMQ accesses. {@code docs/internals/upstream-dependencies.md} gives the reason
 * for each, and a test limits their number.
 */
public final class RatisFields {
    private static final Class<?> SERVER = type("org.apache.ratis.server.impl.RaftServerProxy");
    private static final Class<?> DIVISION = type("org.apache.ratis.server.impl.RaftServerImpl");

    static final PrivateField META_FILE = named(RaftStorageImpl.class, "metaFile");
    static final PrivateField META_FILE_REFERENCE = named(META_FILE.field().getType(), "ref");
    static final PrivateField CACHE_EVICTION = named(SegmentedRaftLog.class, "cacheEviction");
    static final PrivateField PAUSE_MONITOR = named(SERVER, "pauseMonitor");
    static final PrivateField DIVISION_PROPERTIES = named(DIVISION, "divisionProperties");
    static final PrivateField IS_FIRST_ELECTION = named(DIVISION, "firstElectionSinceStartup");

    private RatisFields() {}
}
