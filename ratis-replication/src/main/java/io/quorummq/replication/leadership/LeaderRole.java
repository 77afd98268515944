/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.core.memory.HeapTooSmallException;
import io.quorummq.core.thread.DaemonThreads;
import io.quorummq.core.thread.FutureFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
 * Has this node lead and step down: at most once in a term, and always fenced before another one may lead.
 *
 * <p>News from Raft fence at once, on Raft's thread; everything that takes time happens on one thread of its own, in turn. A
 * leadership that failed, or whose hand-over failed, is never resumed: the node steps down and may lead again in a later term.
 */
public final class LeaderRole implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderRole.class);
    private static final Duration STEP_DOWN_WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration PASS_ON_WAIT_MAX = Duration.ofSeconds(2);
    private static final Duration DRAIN_WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration CLOSE_WAIT_MAX = Duration.ofSeconds(30);

    private final String shard;
    private final UUID self;
    private final Ballot ballot;
    private final LeadershipHandler handler;
    private final BiFunction<Long, Consumer<FencedException>, LogWriter> writers;
    private final ExecutorService events;

    private long lastReadyTerm;
    private long lastLostTerm;
    private boolean closed;
    private volatile boolean retired;
    private final AtomicBoolean steppingDown = new AtomicBoolean();
    private @Nullable Leadership current;

    /** @param writers makes the writer of a term, not yet started, telling the consumer when it is fenced */
    public LeaderRole(
            String shard,
            UUID self,
            Ballot ballot,
            LeadershipHandler handler,
            BiFunction<Long, Consumer<FencedException>, LogWriter> writers) {
        this(
                shard,
                self,
                ballot,
                handler,
                writers,
                Executors.newSingleThreadExecutor(new DaemonThreads("leadership-" + shard)));
    }

    /** @param events does one thing after the other */
    public LeaderRole(
            String shard,
            UUID self,
            Ballot ballot,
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

    /** The leadership in which this node serves and may write; empty on a follower, and as soon as the log is fenced. */
    public synchronized Optional<Leadership> leadership() {
        return Optional.ofNullable(current)
                .filter(Leadership::isServing)
                .filter(leadership -> !leadership.log().isFenced());
    }

    /**
     * Stops serving, fences, and has the other member elected. Completes when it leads; otherwise exceptionally, and then this
     * node has stepped down and any member may be elected next, this one included.
     */
    public CompletableFuture<Void> handOver(UUID successor, Duration limit) {
        if (successor.equals(self)) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "cannot transfer leadership of shard " + shard + " to the node that is already the leader"));
        }
        return onEvents(leadership -> {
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

    /** Stops serving, fences, and steps down, in favour of another member if one answers. */
    public CompletableFuture<Void> resign() {
        return onEvents(leadership -> {
            stopServing(leadership);
            passOn(leadership.term());
        });
    }

    /**
     * As {@link #resign}, and for good: this node serves no more in whatever term, since it is about to close. Completes when the
     * leadership is given up, even if nobody could take it.
     */
    public CompletableFuture<Void> retire() {
        Leadership last;
        synchronized (this) {
            retired = true;
            last = current;
        }
        if (last != null && !last.isServing()) {
            // what is just being started need not come to an end
            last.log().fence("this node is stopping");
        }
        var done = new CompletableFuture<Void>();
        var accepted = enqueue(() -> {
            try {
                var leadership = leadership();
                if (leadership.isPresent()) {
                    stopServing(leadership.get());
                    passOn(leadership.get().term());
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

    /** Raft: this node leads and has applied everything of earlier terms. */
    public void onReady(long term) {
        synchronized (this) {
            if (retired) {
                enqueue(() -> passOn(term));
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

    /** Raft: this node does not lead any more in this term. Never blocks. */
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

    /** Asks again for a step-down that did not happen: a leader that is fenced serves nobody. To be called now and then. */
    public void stepDownIfStuck() {
        Leadership stuck;
        synchronized (this) {
            stuck = current;
        }
        if (stuck != null
                && stuck.log().isFenced()
                && ballot.leads(stuck.term())
                && steppingDown.compareAndSet(false, true)) {
            enqueue(() -> {
                steppingDown.set(false);
                passOn(stuck.term());
            });
        }
    }

    /** Fences and stops serving, without asking Raft for anything: what holds this node's division is being closed. */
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
                LOG.warn("Shard {}: ending the leadership did not finish within {}", shard, CLOSE_WAIT_MAX);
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
                leadership.log().fence("the heap is too small"); // the handler has logged the details once
            } else {
                LOG.warn("Shard {}: could not become leader in term {}", shard, term, e);
            }
            leadership.log().fence("becoming leader in term " + term + " failed: " + e);
        }
    }

    /** On whatever thread noticed; the rest follows on ours, after a beginning that may be running. */
    private void onFenced(Leadership leadership, FencedException reason) {
        LOG.info("Shard {}: fenced in term {}: {}", shard, leadership.term(), reason.getMessage());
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
        passOn(leadership.term());
    }

    private void stopServing(Leadership leadership) throws InterruptedException {
        LOG.info("Shard {}: stepping down in term {}", shard, leadership.term());
        setServing(leadership, false);
        try {
            handler.handOver(leadership);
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
            LOG.warn("Shard {}: a log entry of term {} is still being submitted", shard, leadership.term());
        }
    }

    /**
     * Has another member elected rather than nobody: a follower's patience begins anew with each heartbeat and is checked only
     * when it has slept it out, so the node that steps down without a successor is nearly always the first to stand again. One that is
     * about to close does not step down: the others notice its end sooner than they would notice that.
     */
    private void passOn(long term) {
        if (ballot.leads(term)) {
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
        if (ballot.leads(term)) {
            await(ballot.stepDown(term), STEP_DOWN_WAIT_MAX, "stepping down from term " + term);
        }
    }

    private void await(CompletableFuture<Void> step, Duration limit, String what) {
        try {
            step.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Shard {}: {} failed, trying the next option: {}", shard, what, reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** In words: a lost leadership is no fault of the program, of which a stack trace would tell more. */
    private static Throwable reason(Exception failure) {
        return FutureFailure.cause(failure);
    }

    private CompletableFuture<Void> onEvents(Ending step) {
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
                    LOG.error("Shard {}: a leadership change failed", shard, e);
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

    private interface Ending {
        void end(Leadership leadership) throws Exception;
    }
}
