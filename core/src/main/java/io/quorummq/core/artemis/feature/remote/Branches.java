/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.InternalBranch;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.RefsOperation;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerResourcePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The branches that this shard has prepared for the transactions of other shards. A branch ends when its coordinator says so. If
 * that takes a while, as after a failover of either shard, this shard asks.
 */
public final class Branches implements ActiveMQServerResourcePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(Branches.class);
    private static final Duration INQUIRY_DELAY = Duration.ofSeconds(1);
    private static final Duration SETTLE_MAX = Duration.ofSeconds(2);
    private static final Duration IN_DOUBT_AFTER = Duration.ofSeconds(10);
    private static final Duration POLL_PERIOD = Duration.ofMillis(20);

    private final RemoteContext context;
    private final HeuristicBranches heuristics;

    /** A branch stays here until its outcome is durable. */
    private final Map<InternalBranch, Branch> open = new ConcurrentHashMap<>();

    Branches(RemoteContext context) {
        this.context = context;
        this.heuristics = new HeuristicBranches(context);
    }

    HeuristicBranches heuristics() {
        return heuristics;
    }

    /** Registers a new branch, or one that is loaded from the journal. */
    @Override
    public void afterPutTransaction(Xid xid, Transaction tx, @Nullable RemotingConnection connection) {
        InternalBranch.of(xid).ifPresent(id -> {
            var branch = new Branch(id, tx);
            if (open.putIfAbsent(id, branch) == null) {
                tx.addOperation(branch);
            }
        });
    }

    /**
     * Begins a branch, which the caller must prepare or roll back.
     *
     * @param onEnd runs when its outcome is durable
     */
    Transaction begin(InternalBranch id, Runnable onEnd) throws ActiveMQException {
        var tx = new TransactionImpl(id.xid(), context.server().getStorageManager(), -1);
        if (open.containsKey(id) || !context.server().getResourceManager().putTransaction(id.xid(), tx, null)) {
            throw new ActiveMQIllegalStateException("branch " + id + " already exists");
        }
        BackgroundTasks.whenDone(Objects.requireNonNull(open.get(id)).ended, (done, never) -> onEnd.run());
        return tx;
    }

    /** Commits a branch, and completes when that is durable. A missing branch has ended, unless another leader has it. */
    CompletableFuture<Void> commit(InternalBranch id) {
        heuristics.onCommit(id);
        var branch = open.get(id);
        return branch == null ? context.confirmLeadership() : branch.end(true);
    }

    /** Returns false if the branch is already ending. Otherwise the caller is responsible for its messages. */
    boolean rollBackKeepingMessages(InternalBranch id) {
        var branch = open.get(id);
        if (branch == null || !branch.beginEnding()) {
            return false;
        }
        branch.messages().clear();
        BackgroundTasks.logFailure(branch.complete(false), "rolling back branch " + id);
        return true;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Asks for the outcome of the branches that have waited for some time. Must be called several times a second. */
    void check() {
        heuristics.check();
        open.values().stream()
                .filter(branch -> branch.age().compareTo(INQUIRY_DELAY) >= 0)
                .forEach(Branch::inquire);
    }

    /**
     * Ends the branches of a shard that are decided, so that its next consumers get their messages before later ones. The
     * result completes normally, and soon, even if that shard does not respond.
     */
    CompletableFuture<?> settle(int coordinator) {
        var outcomes = open.values().stream()
                .filter(branch -> branch.id.coordinator() == coordinator)
                .map(Branch::ask)
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(outcomes)
                .orTimeout(SETTLE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(askedAgainLater -> null);
    }

    /** Blocks until all branches have ended or the time is up. It is for an engine that is stopping and prepares no more. */
    public void awaitOutcomes(Duration limit) {
        try {
            Poller.SYSTEM.until(limit, POLL_PERIOD, () -> {
                open.values().forEach(Branch::inquire);
                return open.isEmpty();
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the branches that have waited for their outcome for ten seconds or more, oldest first. */
    public List<InDoubtBranch> inDoubt() {
        return open.values().stream()
                .map(branch -> new InDoubtBranch(
                        branch.id.toString(),
                        branch.id.coordinator(),
                        branch.age(),
                        branch.messages().size()))
                .filter(branch -> branch.age().compareTo(IN_DOUBT_AFTER) >= 0)
                .sorted(Comparator.comparing(InDoubtBranch::age).reversed())
                .toList();
    }

    /**
     * Ends a branch at an operator's request, whatever its coordinator has decided. A commit deletes its messages, and a rollback
     * returns them to their queues.
     *
     * @return a future that completes when the outcome is durable, or with false if there is no such branch or it was already ending
     */
    public CompletableFuture<Boolean> resolve(String id, boolean commits) {
        return open.values().stream()
                .filter(branch -> branch.id.toString().equals(id) && branch.beginEnding())
                .findAny()
                .map(branch -> context.write(() -> heuristics.add(branch.id, commits))
                        .thenCompose(stored -> branch.complete(commits))
                        .thenApply(done -> true))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    private final class Branch extends TransactionOperationAbstract {
        private final InternalBranch id;
        private final Transaction tx;
        private final long begunNanos = System.nanoTime();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final AtomicBoolean isEnding = new AtomicBoolean();
        private final AtomicBoolean isInquiring = new AtomicBoolean();

        Branch(InternalBranch id, Transaction tx) {
            this.id = id;
            this.tx = tx;
        }

        Duration age() {
            return Poller.SYSTEM.since(begunNanos);
        }

        List<MessageReference> messages() {
            return tx.getProperty(TransactionPropertyIndexes.REFS_OPERATION) instanceof RefsOperation acks
                    ? acks.getReferencesToAcknowledge()
                    : new ArrayList<>();
        }

        void inquire() {
            if (isEnding.get() || !isInquiring.compareAndSet(false, true)) {
                return;
            }
            BackgroundTasks.whenDone(ask(), (done, failure) -> {
                if (failure != null) {
                    LOG.debug("Failed to learn the outcome of branch {}. Will retry.", id, failure);
                }
                isInquiring.set(false);
            });
        }

        /** Asks the coordinator, and completes when the branch has ended or is known to be undecided. */
        CompletableFuture<Void> ask() {
            var inquiry = new Packet(Packet.Kind.INQUIRE, context.shard(), id.transaction());
            return context.call(id.coordinator(), inquiry)
                    .thenComposeAsync(
                            response -> {
                                if (response[0] == Decisions.UNDECIDED || tx.getState() != Transaction.State.PREPARED) {
                                    return CompletableFuture.completedFuture(null);
                                }
                                var ending = end(response[0] == Decisions.COMMITTED);
                                BackgroundTasks.logFailure(ending, "ending branch " + id);
                                return ending;
                            },
                            context::execute);
        }

        /** Returns whether the caller is the one that completes the branch. */
        boolean beginEnding() {
            return tx.getState() == Transaction.State.PREPARED && isEnding.compareAndSet(false, true);
        }

        CompletableFuture<Void> end(boolean commits) {
            return beginEnding() ? complete(commits) : ended.copy();
        }

        CompletableFuture<Void> complete(boolean commits) {
            return context.write(() -> {
                        context.server().getResourceManager().removeTransaction(id.xid(), null);
                        if (commits) {
                            tx.commit(false);
                        } else {
                            tx.rollback();
                        }
                    })
                    .thenCompose(written -> ended);
        }

        @Override
        public void afterCommit(Transaction same) {
            forget();
        }

        @Override
        public void afterRollback(Transaction same) {
            forget();
        }

        private void forget() {
            open.remove(id);
            ended.complete(null);
        }
    }
}
