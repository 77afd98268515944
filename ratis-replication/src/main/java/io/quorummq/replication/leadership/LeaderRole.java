/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.core.memory.HeapTooSmallException;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages this node's transitions into and out of leadership. The node acts as leader at most once per term, and is
 * always fenced before another node may become the leader.
 *
 * <p>Events from Raft fence the log immediately, on Raft's thread. All slow work runs sequentially on a dedicated
 * thread. A leadership that has failed, or whose transfer has failed, is never resumed: the node steps down and may
 * become the leader again in a later term.
 */
public final class LeaderRole implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderRole.class);
    private static final Duration STEP_DOWN_WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration PASS_ON_WAIT_MAX = Duration.ofSeconds(2);
    private static final Duration DRAIN_WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration CLOSE_WAIT_MAX = Duration.ofSeconds(30);

    private final String shard;
    private final UUID self;
    private final LeadershipControl ballot;
    private final LeadershipHandler handler;
    private final BiFunction<Long, Consumer<FencedException>, LogWriter> writers;
    private final ExecutorService events;

    private long lastReadyTerm;
    private long lastLostTerm;
    private boolean closed;
    private volatile boolean retired;
    private final AtomicBoolean steppingDown = new AtomicBoolean();
    private @Nullable Leadership current;

    /**
     * Creates the role with its own event thread.
     *
     * @param writers creates the log writer for a term, without starting it; the writer notifies the given consumer
     *     when it is fenced
     */
    public LeaderRole(
            String shard,
            UUID self,
            LeadershipControl ballot,
            LeadershipHandler handler,
            BiFunction<Long, Consumer<FencedException>, LogWriter> writers) {
        this(shard, self, ballot, handler, writers, Threads.single("leadership-" + shard));
    }

    /**
     * Creates the role with the given executor.
     *
     * @param events must run tasks one at a time, in order
     */
    public LeaderRole(
            String shard,
            UUID self,
            LeadershipControl ballot,
            LeadershipHandler handler,
            BiFunction<Long, Consumer<FencedException>, LogWriter> writers,
            ExecutorService events) {
        this.shard = shard;
        this.self = self;
        this.ballot = ballot;
        this.handler = handler;
        this.writers = writers;
        this.events = events;
    }

    /**
     * Returns the leadership in which this node serves clients and may write. The result is empty on a follower, and as
     * soon as the log is fenced.
     */
    public synchronized Optional<Leadership> leadership() {
        return Optional.ofNullable(current)
                .filter(Leadership::isServing)
                .filter(leadership -> !leadership.log().isFenced());
    }

    /**
     * Stops serving, fences the log, and transfers leadership to the given member. The future completes when that
     * member is the leader. If it fails, this node has stepped down and any member may be elected next, including this
     * one.
     */
    public CompletableFuture<Void> transferLeadership(UUID successor, Duration limit) {
        if (successor.equals(self)) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "cannot transfer leadership of shard " + shard + " to the node that is already the leader"));
        }
        return runOnEventThread(leadership -> {
            stopServing(leadership);
            try {
                ballot.transfer(successor, limit).get(limit.toMillis() * 2, TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                LOG.warn(
                        "Shard {}: failed to transfer leadership of term {} to {}, stepping down: {}",
                        shard,
                        leadership.term(),
                        successor,
                        reason(e));
                stepDown(leadership.term());
                throw e;
            }
        });
    }

    /** Stops serving, fences the log, and steps down, in favor of another member if one is responsive. */
    public CompletableFuture<Void> resign() {
        return runOnEventThread(leadership -> {
            stopServing(leadership);
            transferOrStepDown(leadership.term());
        });
    }

    /**
     * Steps down like {@link #resign}, but permanently: this node will not serve in any later term, because it is about
     * to close. The future completes when leadership has been given up, even if no other member could take over.
     */
    public CompletableFuture<Void> retire() {
        Leadership last;
        synchronized (this) {
            retired = true;
            last = current;
        }
        if (last != null && !last.isServing()) {
            // The broker is still starting, and there is no need to let it finish.
            last.log().fence("this node is stopping");
        }
        var done = new CompletableFuture<Void>();
        var accepted = enqueue(() -> {
            try {
                var leadership = leadership();
                if (leadership.isPresent()) {
                    stopServing(leadership.get());
                    transferOrStepDown(leadership.get().term());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                done.complete(null);
            }
        });
        if (!accepted) {
            done.complete(null);
        }
        return done;
    }

    /**
     * Fences the log and transfers leadership if another member is responsive. This blocks the caller instead of using the
     * event thread, which a broker that hangs may never release.
     */
    public void abdicate(String reason) {
        Leadership last;
        synchronized (this) {
            last = current;
        }
        if (last != null) {
            last.log().fence(reason);
            if (ballot.isLeaderInTerm(last.term()) && ballot.successor().isPresent()) {
                transferOrStepDown(last.term());
            }
        }
    }

    /** Handles Raft's notice that this node is the leader and has applied all entries of earlier terms. */
    public void onReady(long term) {
        synchronized (this) {
            if (retired) {
                enqueue(() -> transferOrStepDown(term));
                return;
            }
            if (closed || term <= lastReadyTerm || term <= lastLostTerm) {
                LOG.info(
                        "Shard {}: not becoming leader in term {}, because the term is over or this"
                                + " node was already the leader in it",
                        shard,
                        term);
                return;
            }
            lastReadyTerm = term;
            if (current != null) {
                current.log().fence("this node became the leader in term " + term);
            }
            current = new Leadership(term, writers, this::onFenced);
            current.log().start();
        }
        enqueue(() -> begin(term));
    }

    /** Handles Raft's notice that this node is no longer the leader in the given term. Never blocks. */
    public void onLost(long term) {
        Leadership lost;
        synchronized (this) {
            lastLostTerm = Math.max(lastLostTerm, term);
            lost = current;
        }
        if (lost != null && lost.term() <= term) {
            lost.log().fence("this node is no longer the leader in term " + term);
        }
    }

    /**
     * Retries a step-down that did not take effect, because a fenced leader serves no clients. Must be called
     * periodically.
     */
    public void stepDownIfStuck() {
        Leadership stuck;
        synchronized (this) {
            stuck = current;
        }
        if (stuck != null
                && stuck.log().isFenced()
                && ballot.isLeaderInTerm(stuck.term())
                && steppingDown.compareAndSet(false, true)) {
            enqueue(() -> {
                steppingDown.set(false);
                transferOrStepDown(stuck.term());
            });
        }
    }

    /**
     * Fences the log and stops serving, without making any request to Raft, because the Raft server is being closed.
     */
    @Override
    public void close() {
        Leadership last;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            last = current;
        }
        if (last != null) {
            last.log().fence("this node is closing");
        }
        events.shutdown();
        try {
            if (!events.awaitTermination(CLOSE_WAIT_MAX.toSeconds(), TimeUnit.SECONDS)) {
                LOG.warn(
                        "Shard {}: ending the leadership did not finish within {}; closing without waiting for it",
                        shard,
                        CLOSE_WAIT_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void begin(long term) {
        var leadership = currentIn(term);
        if (leadership == null || leadership.log().isFenced()) {
            return;
        }
        LOG.info("Shard {}: becoming leader in term {}", shard, term);
        try {
            handler.becomeLeader(leadership);
            setServing(leadership, true);
        } catch (Exception e) {
            if (leadership.log().isFenced()) {
                LOG.info("Shard {}: term {} ended before this node started serving: {}", shard, term, reason(e));
            } else if (e instanceof HeapTooSmallException) {
                leadership.log().fence("the heap is too small"); // The handler has already logged the details.
            } else {
                LOG.warn(
                        "Shard {}: could not become leader in term {} because its services failed to start; stepping down",
                        shard,
                        term,
                        e);
            }
            leadership.log().fence("becoming leader in term " + term + " failed: " + e);
        }
    }

    /**
     * Handles fencing on whichever thread detected it. The rest of the work runs on the event thread, after any startup
     * that is still in progress.
     */
    private void onFenced(Leadership leadership, FencedException reason) {
        LOG.info(
                "Shard {}: this node stopped writing to the Raft log as leader (fenced in term {}): {}",
                shard,
                leadership.term(),
                reason.getMessage());
        enqueue(() -> end(leadership));
    }

    private void end(Leadership leadership) {
        if (leadership.isServing()) {
            setServing(leadership, false);
            try {
                handler.loseLeadership(leadership);
            } catch (Exception e) {
                LOG.warn(
                        "Shard {}: failed to stop the broker cleanly in term {}: {}",
                        shard,
                        leadership.term(),
                        reason(e));
                LOG.debug("Shard {}: stack trace of the failure to stop the broker", shard, e);
            }
        }
        transferOrStepDown(leadership.term());
    }

    private void stopServing(Leadership leadership) throws InterruptedException {
        LOG.info("Shard {}: stepping down in term {}", shard, leadership.term());
        setServing(leadership, false);
        try {
            handler.prepareToStepDown(leadership);
            leadership.log().barrier().get(DRAIN_WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            LOG.warn("Shard {}: failed to stop the broker cleanly in term {}: {}", shard, leadership.term(), reason(e));
            LOG.debug("Shard {}: stack trace of the failure to stop the broker for a leadership transfer", shard, e);
        } finally {
            leadership.log().fence("this node is stepping down in term " + leadership.term());
        }
        if (!leadership.log().awaitStopped(DRAIN_WAIT_MAX.toNanos())) {
            LOG.warn(
                    "Shard {}: a log entry of term {} is still being submitted; giving up leadership without waiting for it",
                    shard,
                    leadership.term());
        }
    }

    /**
     * Transfers leadership to another member if possible, instead of only stepping down. A follower's election timeout
     * restarts with each heartbeat and is checked only after a full sleep, so a node that steps down without a
     * successor is nearly always the first to start the next election. A node that is about to close does not step
     * down, because the others detect its shutdown sooner than they would detect a step-down.
     */
    private void transferOrStepDown(long term) {
        if (ballot.isLeaderInTerm(term)) {
            ballot.successor()
                    .ifPresent(successor -> await(
                            ballot.transfer(successor, PASS_ON_WAIT_MAX),
                            PASS_ON_WAIT_MAX.multipliedBy(2),
                            "transferring leadership of term " + term + " to " + successor));
        }
        if (!retired) {
            stepDown(term);
        }
    }

    private void stepDown(long term) {
        if (ballot.isLeaderInTerm(term)) {
            await(ballot.stepDown(term), STEP_DOWN_WAIT_MAX, "stepping down from term " + term);
        }
    }

    private void await(CompletableFuture<Void> step, Duration limit, String what) {
        try {
            step.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Shard {}: {} failed while this node was giving up leadership: {}", shard, what, reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns the cause to log without a stack trace. Losing leadership is not a bug, so a stack trace would add
     * nothing.
     */
    private static Throwable reason(Exception failure) {
        return FutureFailure.cause(failure);
    }

    private CompletableFuture<Void> runOnEventThread(StepDownAction step) {
        var done = new CompletableFuture<Void>();
        var accepted = enqueue(() -> {
            var leadership = leadership();
            if (leadership.isEmpty()) {
                done.completeExceptionally(new IllegalStateException("this node is not the leader of shard " + shard));
                return;
            }
            try {
                step.end(leadership.get());
                done.complete(null);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                done.completeExceptionally(e);
            } catch (ExecutionException e) {
                done.completeExceptionally(FutureFailure.cause(e));
            } catch (Exception e) {
                done.completeExceptionally(e);
            }
        });
        if (!accepted) {
            done.completeExceptionally(new IllegalStateException("shard " + shard + " is closed on this node"));
        }
        return done;
    }

    private boolean enqueue(Runnable event) {
        try {
            events.execute(() -> {
                try {
                    event.run();
                } catch (RuntimeException | Error e) {
                    LOG.error(
                            "Shard {}: a leadership change failed unexpectedly while this node was becoming the leader or stepping down",
                            shard,
                            e);
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("Shard {}: dropping a leadership event because the shard is closed", shard, e);
            return false;
        }
    }

    private synchronized @Nullable Leadership currentIn(long term) {
        return current != null && current.term() == term ? current : null;
    }

    private synchronized void setServing(Leadership leadership, boolean serving) {
        leadership.setServing(serving);
    }

    private interface StepDownAction {
        void end(Leadership leadership) throws Exception;
    }
}
