/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Follows the records of an archive from a given state, and knows how far they would bring each shard. */
final class ReplayCursor {
    private final List<Long> reached;
    private final List<Long> lastWrites;
    private final Predicate<ShardBase> isUsable;
    private final Map<Integer, ShardBase> bases = new HashMap<>();
    private ArchivePosition position = ArchivePosition.EMPTY;

    ReplayCursor(List<Long> indexes, List<Long> lastWrites, Predicate<ShardBase> isUsable) {
        this.reached = new ArrayList<>(indexes);
        this.lastWrites = new ArrayList<>(lastWrites);
        this.isUsable = isUsable;
    }

    void accept(ArchiveRecord record) {
        position = record.advance(position);
        if (record instanceof ShardBase base && base.index() > indexOf(base.shard()) && isUsable.test(base)) {
            bases.put(base.shard(), base);
            advance(base.shard(), base.index(), base.millis());
        } else if (record instanceof LogBatch batch) {
            for (var entry : batch.entries()) {
                var last = indexOf(entry.shard());
                if (last != ArchivePosition.ABSENT && entry.index() == last + 1) {
                    advance(entry.shard(), entry.index(), entry.millis());
                }
            }
        }
    }

    private void advance(int shard, long index, long millis) {
        ArchivePosition.set(reached, shard, index);
        ArchivePosition.set(lastWrites, shard, Math.max(millis, ArchivePosition.indexOf(lastWrites, shard)));
    }

    /** Returns whether a record is of another history, because it was written later than a state that has its index. */
    boolean isContradictedBy(ArchiveRecord record, long stateMillis) {
        if (record instanceof ShardBase base) {
            var last = ArchivePosition.indexOf(lastWrites, base.shard());
            return base.index() <= indexOf(base.shard()) && base.millis() > (last > 0 ? last : stateMillis);
        }
        // A store does not have the time of an entry that it has dropped.
        return record instanceof LogBatch batch
                && batch.entries().stream()
                        .anyMatch(entry -> entry.index() <= indexOf(entry.shard())
                                && entry.millis()
                                        > Math.max(stateMillis, ArchivePosition.indexOf(lastWrites, entry.shard())));
    }

    /** Returns whether the archive is consistent here, and the state lacks nothing before this point. */
    boolean isConsistent() {
        return position.isConsistent() && position.isCoveredBy(reached);
    }

    long indexOf(int shard) {
        return ArchivePosition.indexOf(reached, shard);
    }

    boolean isAt(List<Long> indexes) {
        return reached.equals(indexes);
    }

    List<Long> lastWrites() {
        return List.copyOf(lastWrites);
    }

    long latestMillis() {
        return lastWrites.stream().reduce(0L, Math::max);
    }

    ArchivePosition position() {
        return position;
    }

    /** Returns the replay up to here, given the segments that were read and the end of the last record. */
    ArchiveReplay replay(List<ArchiveSegment> segments, int endOffset) {
        return new ArchiveReplay(segments, endOffset, position, Map.copyOf(bases));
    }
}
