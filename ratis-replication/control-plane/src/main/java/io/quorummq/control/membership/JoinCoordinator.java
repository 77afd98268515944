/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.AdmissionList;
import io.quorummq.replication.identity.AdmissionLookup;
import io.quorummq.replication.identity.AdmissionLookup.AdmissionResult;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.identity.AdmissionRecord.State;
import io.quorummq.replication.identity.AdmissionService;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the joining of new nodes. It stores the list of admissions in the replicated files and, while this node
 * is the leader, drives each admission to completion. A recorded step survives a leader change, and the next leader
 * repeats any step that was not recorded.
 */
public final class JoinCoordinator implements AdmissionLookup, NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(JoinCoordinator.class);
    private static final Duration QUESTION_MAX = Duration.ofSeconds(5);

    private final UUID cluster;
    private final Shard shard;
    private final PeerClient peers;
    private final Object updates = new Object();
    private boolean busy;
    private @Nullable String lastTrouble;

    public JoinCoordinator(UUID cluster, Shard shard, PeerClient peers) {
        this.cluster = cluster;
        this.shard = shard;
        this.peers = peers;
    }

    /**
     * Looks up the open admission of a node. The list is rewritten first, which proves that this node is still the
     * leader.
     */
    @Override
    public CompletableFuture<AdmissionResult> find(String label) {
        var serving = shard.serving();
        if (serving.isEmpty()) {
            return CompletableFuture.completedFuture(new AdmissionResult.Unknown());
        }
        return update(serving.get().files(), same -> same)
                .thenApply(list -> list.open(label)
                        .<AdmissionResult>map(AdmissionResult.Open::new)
                        .orElseGet(AdmissionResult.None::new));
    }

    /**
     * Admits a node. A node that was already admitted under this label but has not joined yet keeps its UUID. The
     * future completes once the admission is recorded.
     */
    CompletableFuture<AdmissionRecord> admit(
            LeaderFiles files, String label, NodeAddress address, @Nullable UUID replaced) throws IOException {
        var list = read(files);
        var known = list.of(label)
                .filter(record ->
                        record.state() == State.OPEN && record.address().equals(address));
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known.get());
        }
        var admitted = new AdmissionRecord(label, UUID.randomUUID(), address, replaced, State.OPEN);
        LOG.info("Admitted node {} at {} as member {}", label, address, admitted.member());
        return update(files, latest -> latest.with(admitted)).thenApply(written -> admitted);
    }

    @Override
    public void attach(Shard added) {
        if (added.number() == 0) {
            added.services().add(new AdmissionService(cluster, this));
        }
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("process pending admissions", this::advanceAdmissions));
    }

    /** Advances the next unfinished admission if this node is the leader. */
    private void advanceAdmissions() {
        var serving = shard.serving();
        if (serving.isEmpty()) {
            return;
        }
        synchronized (this) {
            if (busy) {
                return;
            }
            busy = true;
        }
        BackgroundTasks.whenDone(next(serving.get()), (done, failure) -> {
            synchronized (this) {
                busy = false;
            }
            logIfStalled(failure);
        });
    }

    private CompletableFuture<Void> next(LeaderContext serving) {
        try {
            var list = read(serving.files());
            for (var record : list.records()) {
                if (record.state() != State.DONE) {
                    return record.state() == State.OPEN
                            ? confirmIdentity(serving.files(), record)
                            : addToMembership(serving.files(), record);
                }
            }
            return CompletableFuture.completedFuture(null);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Marks the UUID as taken once the node has stored it on its disk, so that it is never handed out again. Only then
     * may the node become a voting member.
     */
    private CompletableFuture<Void> confirmIdentity(LeaderFiles files, AdmissionRecord record) {
        return peers.call(record.address(), IdentityService.NAME, new byte[0], QUESTION_MAX)
                .thenCompose(answer -> {
                    if (!new String(answer, UTF_8).equals(record.member().toString())) {
                        return CompletableFuture.completedFuture(null);
                    }
                    return update(files, latest -> latest.with(record.member(), State.TAKEN))
                            .thenApply(written -> null);
                });
    }

    private CompletableFuture<Void> addToMembership(LeaderFiles files, AdmissionRecord record) {
        var group = shard.raft().membership();
        var now = group.members();
        if (now.stream().anyMatch(member -> member.id().equals(record.member()))) {
            return update(files, latest -> latest.with(record.member(), State.DONE))
                    .thenApply(written -> null);
        }
        var next = new ArrayList<>(
                now.stream().filter(member -> !isReplaced(member, record)).toList());
        next.add(new Member(
                record.member(),
                record.label(),
                record.address().host(),
                record.address().port()));
        return group.change(now, next);
    }

    private static boolean isReplaced(Member member, AdmissionRecord record) {
        return record.replacedMember().filter(member.id()::equals).isPresent();
    }

    private static AdmissionList read(LeaderFiles files) throws IOException {
        return files.readAll(ClusterFiles.ADMISSIONS)
                .map(JoinCoordinator::bytes)
                .map(AdmissionList::parse)
                .orElse(AdmissionList.EMPTY);
    }

    private static byte[] bytes(ByteBuffer buffer) {
        var bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    /** Changes the latest list, so that concurrent admissions do not overwrite each other. */
    private CompletableFuture<AdmissionList> update(LeaderFiles files, UnaryOperator<AdmissionList> change) {
        try {
            synchronized (updates) {
                var list = change.apply(read(files));
                return files.replace(ClusterFiles.ADMISSIONS, ByteBuffer.wrap(list.bytes()))
                        .thenApply(written -> list);
            }
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Logs why an admission is stalled. A recurring reason, such as a node that has not been started yet, is logged
     * only once.
     */
    private synchronized void logIfStalled(@Nullable Throwable failure) {
        var trouble = failure == null ? null : String.valueOf(failure.getMessage());
        if (trouble != null && !trouble.equals(lastTrouble)) {
            LOG.info("A node admission cannot proceed yet and will be retried: {}", trouble);
        }
        lastTrouble = trouble;
    }

    /** Returns the unfinished admissions, for the cluster status. */
    public List<AdmissionRecord> pendingAdmissions() {
        return shard.serving()
                .map(serving -> {
                    try {
                        return read(serving.files()).records().stream()
                                .filter(record -> record.state() != State.DONE)
                                .toList();
                    } catch (IOException fenced) {
                        LOG.debug("Failed to read the list of admissions", fenced);
                        return List.<AdmissionRecord>of();
                    }
                })
                .orElseGet(List::of);
    }

    /** Deletes the admission of a removed node, so that its label can be admitted again. */
    CompletableFuture<Void> removeAdmission(LeaderFiles files, String label) throws IOException {
        var list = read(files);
        return list.of(label).isEmpty()
                ? CompletableFuture.completedFuture(null)
                : update(files, latest -> latest.without(label)).thenApply(written -> null);
    }

    /** Returns the admission record for a label, if there is one. */
    Optional<AdmissionRecord> of(LeaderFiles files, String label) throws IOException {
        return read(files).of(label);
    }
}
