/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.queue.NotForwardedException;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.request.RequestMeters.Outcome;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Routes an authenticated request to the broker of its shard: the local one if it is active, or otherwise the one on the leader.
 * While there is no leader, the request waits. A request is retried only if it is certain to have had no effect, and
 * its shard is chosen again for each attempt.
 */
final class LeaderDispatcher {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final int PAUSE_DOUBLINGS_MAX = 4;
    /** Up to this many waiting requests retry without backing off, because a new leader does not announce that it is ready. */
    private static final int RETRIES_PER_PAUSE = 20;

    private static final int BRIEF_BYTES_MAX = 32 << 10;
    private static final Duration FORWARDED_MAX = Duration.ofSeconds(30);

    /** The time that a forwarded receive may take in addition to its polling time. */
    private static final Duration FORWARDED_MARGIN = Duration.ofSeconds(5);

    /** How long a partial list waits for a shard to have a leader, and for its response, before leaving it out. */
    private static final Duration PARTIAL_LEADER_WAIT = Duration.ofSeconds(1);

    private static final Duration PARTIAL_FORWARDED_MAX = Duration.ofSeconds(5);

    /** How often a request that waits for a leader checks whether its tenant has moved to another shard. */
    private static final Duration LAYOUT_CHECK_PERIOD = Duration.ofSeconds(1);

    private final ShardTable shards;
    private final LongPolls longPolls;
    private final PeerResponseCodec peerAnswers;
    private final RequestMeters meters;
    private final ScheduledExecutorService threads;
    private final Duration leaderWait;

    LeaderDispatcher(
            ShardTable shards,
            LongPolls longPolls,
            PeerResponseCodec peerAnswers,
            RequestMeters meters,
            ScheduledExecutorService threads,
            Duration leaderWait) {
        this.shards = shards;
        this.longPolls = longPolls;
        this.peerAnswers = peerAnswers;
        this.meters = meters;
        this.threads = threads;
        this.leaderWait = leaderWait;
    }

    /**
     * Dispatches a request and completes with its response. Fails with {@link CancellationException} if the client of a
     * receive has disconnected.
     */
    CompletableFuture<ApiResponse> dispatch(Action action, AuthenticatedRequest request, ClientConnection connection) {
        return dispatch(action, request, OptionalInt.empty(), connection);
    }

    /** Works like {@link #dispatch(Action, AuthenticatedRequest, ClientConnection)}, on the given shard if there is one. */
    CompletableFuture<ApiResponse> dispatch(
            Action action, AuthenticatedRequest request, OptionalInt shard, ClientConnection connection) {
        var pending = new PendingRequest(action, request, shard, connection);
        pending.attempt();
        return pending.response;
    }

    private final class PendingRequest {
        private final long begun = System.nanoTime();
        private final CompletableFuture<ApiResponse> response = new CompletableFuture<>();
        private final Action action;
        private final OptionalInt givenShard;
        private final boolean isReceive;
        private final Duration forwardedMax;
        private final ClientConnection connection;
        private AuthenticatedRequest request;
        private ShardTable.Entry shard = shards.get(0);
        private Duration patience;
        private int timesNotTaken;
        private int attempts;

        PendingRequest(
                Action action, AuthenticatedRequest request, OptionalInt givenShard, ClientConnection connection) {
            var polling = action.pollingTime(new RequestParams(request.parameters()));
            this.action = action;
            this.givenShard = givenShard;
            this.isReceive = polling.isPresent();
            var isDispensable = request.isFromShard()
                    && request.params().window().isPresent()
                    && request.params().allowsPartial();
            this.patience = isDispensable ? PARTIAL_LEADER_WAIT : polling.orElse(leaderWait);
            this.forwardedMax = isDispensable ? PARTIAL_FORWARDED_MAX : FORWARDED_MAX;
            this.request = request;
            this.connection = connection;
        }

        void attempt() {
            try {
                if (givenShard.orElse(0) >= shards.count()) {
                    pause(); // A split has created the shard, and this node has not heard of it yet.
                    return;
                }
                shard = givenShard.isPresent()
                        ? shards.get(givenShard.getAsInt())
                        : shards.of(action, request, attempts++);
                var leader = shard.leader();
                if (leader.broker().isPresent()) {
                    executeLocally();
                    return;
                }
                var change = shard.waits().nextLeaderChange();
                var encoded = request.encode();
                var forwarded = isBrief(encoded) ? leader.forwardBrief(encoded) : leader.forward(encoded);
                if (forwarded.isPresent()) {
                    awaitForwarded(forwarded.get());
                } else if (leader.broker().isPresent()) {
                    executeLocally();
                } else {
                    tryAgainAfter(change, shards.count() == 1 ? patience : LAYOUT_CHECK_PERIOD);
                }
            } catch (CmqException refusal) {
                reject(refusal);
            } catch (RuntimeException | Error bug) {
                response.completeExceptionally(bug);
            }
        }

        private void executeLocally() {
            CompletionStage<Reply> performed = shard.executor().execute(request, this::waitsFor);
            performed.whenComplete((reply, failure) -> {
                var cause = ActionExecutor.unwrapped(failure);
                if (cause == null) {
                    response.complete(new ApiResponse.Local(reply));
                } else if (cause instanceof NotForwardedException) {
                    pause();
                } else {
                    response.completeExceptionally(cause);
                }
            });
        }

        /** Returns whether the request is small, has a small response, and does not wait for a message. */
        private boolean isBrief(byte[] encoded) {
            return encoded.length <= BRIEF_BYTES_MAX
                    && (action.traffic() == TrafficClass.SEND || action.traffic() == TrafficClass.SETTLE);
        }

        private void awaitForwarded(CompletableFuture<byte[]> forwarded) {
            if (isReceive) {
                longPolls.add(forwarded, connection);
            }
            var isLate = new AtomicBoolean();
            var limit = isReceive ? patience.minus(request.waited()).plus(FORWARDED_MARGIN) : forwardedMax;
            var timer = threads.schedule(
                    () -> {
                        isLate.set(true);
                        forwarded.cancel(false);
                    },
                    limit.toMillis(),
                    TimeUnit.MILLISECONDS);
            CompletionStage<byte[]> stage = forwarded;
            stage.whenComplete((written, failure) -> {
                timer.cancel(false);
                end(written, ActionExecutor.unwrapped(failure), isLate.get());
            });
        }

        private void end(byte @Nullable [] written, @Nullable Throwable failure, boolean isLate) {
            if (written != null) {
                meters.countForwarded(Outcome.ANSWERED);
                if (timesNotTaken > 0) {
                    shard.waits().wakeAll();
                }
                response.complete(new ApiResponse.Forwarded(peerAnswers.code(written), written));
            } else if (failure instanceof NotForwardedException) {
                meters.countForwarded(Outcome.NOT_TAKEN);
                pause();
            } else if (failure instanceof CancellationException gone && !isLate) {
                meters.countForwarded(Outcome.CANCELLED);
                response.completeExceptionally(gone);
            } else {
                meters.countForwarded(Outcome.UNKNOWN);
                reject(ActionExecutor.unknownOutcome());
            }
        }

        /**
         * Backs off after the presumed leader did not accept the request. Retries after a short delay, or immediately
         * when the leader changes or answers another request that had backed off.
         */
        private void pause() {
            var backoff = 1L << Math.min(timesNotTaken++, PAUSE_DOUBLINGS_MAX);
            var pause =
                    FIRST_PAUSE.multipliedBy(Math.min(backoff, 1 + shard.waits().waiting() / RETRIES_PER_PAUSE));
            try {
                tryAgainAfter(shard.waits().nextLeaderChange(), pause);
            } catch (CmqException refusal) {
                reject(refusal);
            } catch (RuntimeException | Error bug) {
                response.completeExceptionally(bug);
            }
        }

        private void tryAgainAfter(CompletableFuture<Void> change, Duration atMost) {
            var left = patience.minus(elapsed());
            if (left.isNegative() || left.isZero()) {
                reject(noLeader());
                return;
            }
            var sleep = shard.waits()
                    .awaitLeaderChange(change, left.compareTo(atMost) < 0 ? left : atMost, request, connection);
            sleep.whenComplete((woken, gone) -> {
                if (gone == null) {
                    request = request.afterWaiting(elapsed());
                    attempt();
                } else {
                    reject(noLeader());
                }
            });
        }

        private Duration elapsed() {
            return Duration.ofNanos(System.nanoTime() - begun);
        }

        private CmqException noLeader() {
            return CmqError.INTERNAL_ERROR
                    .naming("there is no leader at the moment, nothing was done")
                    .withKind(ErrorKind.UNAVAILABLE);
        }

        private void reject(CmqException refusal) {
            response.complete(new ApiResponse.Local(Reply.error(refusal)));
        }

        private void waitsFor(CompletableFuture<?> work, Duration atMost) {
            patience = request.waited().plus(atMost);
            longPolls.add(work, connection);
        }
    }
}
