/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.consensus.CommittedEntry;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.TableHash;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What a replica keeps on disk besides the replicated files. Its log is a prefix of the group's. */
final class RaftStorage implements ShardOrigin {
    final SimulatedGroup group;
    final UUID id;

    /** The members with which the replica has formed its group; empty if it has joined. */
    final List<Member> founders;

    /** The files that precede the log. They are null on a joining replica until a leader has sent them. */
    @Nullable
    MemoryDisk initialFiles;

    int length;
    long term;
    boolean isDamaged;

    RaftStorage(SimulatedGroup group, UUID id, List<Member> founders) {
        this.group = group;
        this.id = id;
        this.founders = founders;
    }

    @Override
    public LogPosition position() {
        return new LogPosition(group.log.get(length - 1).term(), group.firstIndex + length - 1);
    }

    @Override
    public Optional<Instant> time() {
        return Optional.empty();
    }

    @Override
    public TableHash copyTo(Disk disk) {
        try (var store = Store.open(((MemoryDisk) disk).copyFrom(initialFiles), StoreSettings.DEFAULT)) {
            store.recover(-1);
            for (var place = 0; place < length; place++) {
                var entry = group.log.get(place);
                new CommittedEntry(
                                new LogPosition(entry.term(), group.firstIndex + place),
                                entry.operations().orElse(ByteBuffer.allocate(0)))
                        .applyTo(store);
            }
            store.checkpoint().finish();
            return store.tableHash().get();
        }
    }
}
