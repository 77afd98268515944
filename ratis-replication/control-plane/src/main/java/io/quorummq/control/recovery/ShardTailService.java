/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.recovery;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.split.Splits;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.archive.HistoryDivergedException;
import io.quorummq.replication.archive.HistoryVerdict;
import io.quorummq.replication.archive.LogBatch;
import io.quorummq.replication.archive.ShippedEntry;
import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.leadership.ShardDependencies;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerService;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the applied log entries of a shard that this node leads, and makes its replicas retain the later ones for the
 * reader.
 */
final class ShardTailService implements PeerService {
    static final String NAME = "log-tail";

    static final CommandType<RetainRequest, Empty> RETAIN =
            CommandType.writing("log-retain", Target.REPLICA, RetainRequest.class, Empty.class, Duration.ofSeconds(5));

    /** A follower purges only at its checkpoints, and a claim that is a little old retains more, not less. */
    private static final Duration RETAIN_PERIOD = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(ShardTailService.class);
    private static final int READERS_MAX = 64;

    private final Shard shard;
    private final ReplicatedLayout layout;
    private final PeerClient peers;
    private final LongSupplier nanoTicker;
    private final long retainedBytes;
    private final Executor reads;
    private final HistoryCheck history;
    private final Map<String, Long> retainedAt = new ConcurrentHashMap<>();

    record RetainRequest(String reader, long index) {}

    ShardTailService(Shard shard, ReplicatedLayout layout, PeerClient peers, Scheduler scheduler, long retainedBytes) {
        this.shard = shard;
        this.layout = layout;
        this.peers = peers;
        this.retainedBytes = retainedBytes;
        nanoTicker = scheduler::nanoTime;
        history = new HistoryCheck(nanoTicker);
        reads = scheduler.newPool("log-tail-" + shard.name(), 2, READERS_MAX);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        return read(TailRequest.decode(request))
                .thenApply(ShardTail::encode)
                .exceptionallyCompose(
                        failure -> FutureFailure.cause(failure) instanceof HistoryDivergedException diverged
                                ? CompletableFuture.completedFuture(ShardTail.encode(0, diverged.encode()))
                                : CompletableFuture.failedFuture(failure));
    }

    /** The future fails only with {@link HistoryDivergedException}. */
    CompletableFuture<ShardTail> read(TailRequest request) {
        return new FutureExecutor(reads)
                .call(() -> readNow(request))
                .toCompletableFuture()
                .exceptionally(failure -> {
                    LOG.debug("Shard {}: failed to read the log for {}", shard.name(), request.reader(), failure);
                    return ShardTail.orUnavailable(failure);
                });
    }

    private ShardTail readNow(TailRequest request) throws IOException {
        var afterIndex = request.afterIndex();
        var bytesMax = request.bytesMax();
        // The time is read first, so that everything confirmed before it has been applied when the index is read.
        var member = shard.raft();
        var silence = majoritySilence(member);
        var untilMillis = shard.clock().millis() + Math.min(0, shard.clock().wallAheadMillis()) - silence.toMillis();
        var status = member.status();
        var store = shard.state().store();
        var head = store.applied();
        if (!status.leads() || head.term() != status.term() || store.redoing()) {
            return ShardTail.UNAVAILABLE;
        }
        var log = member.committedLog();
        var verdict = HistoryVerdict.SAME;
        if (request.lastWrite().isPresent()) {
            WriteGapRecorder.begin(shard);
            verdict = history.compare(afterIndex, request.lastWrite().getAsLong(), status, silence, log, store);
        }
        if (verdict == HistoryVerdict.DIVERGED) {
            throw new HistoryDivergedException(shard.number());
        }
        if (afterIndex > Math.min(head.index(), status.appliedIndex())) {
            return request.lastWrite().isPresent() ? ShardTail.OVERTAKEN : ShardTail.UNAVAILABLE;
        }
        if (verdict == HistoryVerdict.UNKNOWN) {
            return new ShardTail(LogBatch.missing(shard.number()), 0);
        }
        var dependencies = store.table().find(ShardDependencies.FILE).orElse(null);
        var entries = new ArrayList<ShippedEntry>();
        var index = afterIndex;
        for (var bytes = 0L; index < head.index() && bytes < bytesMax; index++) {
            var entry = log.read(index + 1);
            if (entry.isEmpty()) {
                return new ShardTail(LogBatch.missing(shard.number()), 0);
            }
            entries.add(ShippedEntry.of(shard.number(), entry.get(), dependencies));
            bytes += entries.getLast().encodedBytes();
        }
        if (bytesMax > 0) {
            retain(request.reader(), afterIndex, log);
        }
        var isComplete = index == head.index();
        var lastMillis = entries.stream().mapToLong(ShippedEntry::millis).max().orElse(0);
        // Read last, so that a reader never gets the effects of a split without hearing of its new shard.
        var shardCount = Math.max(layout.current().shardCount(), Splits.shardsNeededBy(shard));
        var batch = new LogBatch(
                entries,
                isComplete ? untilMillis : Math.min(untilMillis, lastMillis),
                isComplete,
                isComplete ? 0 : log.bytesAfter(index),
                Set.of());
        return new ShardTail(batch, shardCount);
    }

    /** Returns how long ago a majority last responded. Since then, another leader may have confirmed writes. */
    private static Duration majoritySilence(GroupMember member) {
        var members = member.membership().members();
        var others = members.size() / 2;
        return Duration.ofMillis(
                others == 0
                        ? 0
                        : member.lags().stream()
                                .filter(lag -> members.stream()
                                        .anyMatch(voter -> voter.id().equals(lag.member())))
                                .mapToLong(ReplicaLag::silenceMillis)
                                .sorted()
                                .skip(others - 1L)
                                .findFirst()
                                .orElseThrow());
    }

    private void retain(String reader, long index, CommittedLog log) {
        log.retain(reader, index, retainedBytes);
        var now = nanoTicker.getAsLong();
        retainedAt.values().removeIf(time -> now - time >= RETAIN_PERIOD.toNanos());
        if (retainedAt.putIfAbsent(reader, now) == null) {
            var call = Call.of(RETAIN, new RetainRequest(reader, index));
            // A follower that misses this is asked again.
            shard.otherAddresses()
                    .forEach(follower -> BackgroundTasks.whenDone(call.sendTo(peers, follower), (done, failure) -> {}));
        }
    }
}
