/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What a replica keeps on disk besides the replicated files. Its log is a prefix of the group's. */
final class RaftStorage {
    final UUID id;

    /** The members with which the replica has formed its group; empty if it has joined. */
    final List<Member> founders;

    /** The files that precede the log. They are null on a joining replica until a leader has sent them. */
    @Nullable
    MemoryDisk initialFiles;

    int length;
    long term;

    RaftStorage(UUID id, List<Member> founders) {
        this.id = id;
        this.founders = founders;
    }
}
