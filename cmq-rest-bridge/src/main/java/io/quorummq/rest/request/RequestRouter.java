/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.FailedLoginPacer;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.ActionRegistry;
import io.quorummq.rest.action.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes requests from all CMQ protocols to the leader of their shard, whether that is this node or another one. No thread blocks
 * while waiting for a response.
 */
public final class RequestRouter implements AutoCloseable {
    /** How long {@link #close()} waits for requests. */
    public static final Duration DRAIN_MAX = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(RequestRouter.class);

    private static final int THREADS = 4;

    private final RequestSettings settings;
    private final ActionRegistry actions;
    private final PeerResponseCodec peerAnswers;
    private final AtomicLong lastId;
    private final InFlightRequests inFlight = new InFlightRequests();
    private final ThrottleDelays throttled = new ThrottleDelays(System::nanoTime);
    private final FailedLoginPacer failedLogins = new FailedLoginPacer(System::nanoTime);
    private final ScheduledThreadPoolExecutor threads;
    private final LongPolls longPolls;
    private final ShardTable shards;
    private final RequestMeters meters;
    private final LeaderDispatcher dispatcher;
    private final ShardClient shardClient;

    /** Creates a router for a cluster that always has one shard; see {@link #addShard}. */
    public RequestRouter(
            RequestSettings settings,
            CmqQueueService queues,
            ShardLeader leader,
            PeerResponseCodec peerAnswers,
            RandomGenerator random,
            MeterRegistry registry) {
        this(settings, secretId -> Optional.empty(), tenant -> 0, peerAnswers, random, registry);
        addShard(queues, leader);
    }

    /** Creates a router without shards for a cluster in which each tenant is on the one shard that the layout names. */
    public RequestRouter(
            RequestSettings settings,
            Credentials credentials,
            ToIntFunction<TenantName> layout,
            PeerResponseCodec peerAnswers,
            RandomGenerator random,
            MeterRegistry registry) {
        this(settings, credentials, layout, tenant -> NameRanges.NONE, List.of(), peerAnswers, random, registry);
    }

    /**
     * Creates a router without shards. Shard 0 must be {@linkplain #addShard added} before the first request.
     *
     * @param homes returns the home shard of a tenant as far as this node knows; called again for each attempt
     * @param ranges works like {@code homes}, but returns the names that have left the tenant's home
     * @param foreignActions the actions of other modules
     * @param peerAnswers the format of responses between nodes
     * @param random chooses the first request id
     * @param registry receives the meters, whose names begin with {@code quorummq.cmq}
     */
    public RequestRouter(
            RequestSettings settings,
            Credentials credentials,
            ToIntFunction<TenantName> homes,
            Function<TenantName, NameRanges> ranges,
            List<Action> foreignActions,
            PeerResponseCodec peerAnswers,
            RandomGenerator random,
            MeterRegistry registry) {
        this.settings = settings;
        this.actions = new ActionRegistry(settings.advertisedAddresses(), foreignActions);
        this.peerAnswers = peerAnswers;
        this.lastId = new AtomicLong(random.nextLong(1_000_000_000_000_000L, 4_000_000_000_000_000_000L));
        this.threads = Threads.discardingTimer("cmq-requests", THREADS);
        this.longPolls = new LongPolls(settings::maxLongPolls, "receives");
        this.shards = new ShardTable(credentials, homes, ranges);
        this.meters = new RequestMeters(registry, actions, longPolls::waiting, shards::waitingForLeader);
        this.dispatcher = new LeaderDispatcher(shards, longPolls, peerAnswers, meters, threads, settings.leaderWait());
        this.shardClient = new ShardClient(actions, dispatcher, peerAnswers, threads);
    }

    /**
     * Adds the shard with the next number, beginning with 0.
     *
     * @param queues the queues of the shard's broker that is active on this node, according to the same {@code leader}
     * @param leader determines which node executes the shard's requests
     */
    public void addShard(CmqQueueService queues, ShardLeader leader) {
        var executor = new ActionExecutor(leader, actions, queues, shardClient);
        shards.add(new ShardTable.Entry(
                leader,
                executor,
                new LeaderWaitList(leader, settings, shards::count, threads),
                new ForwardedRequestHandler(executor, longPolls, inFlight, peerAnswers)));
    }

    /** Returns a request id that is unique on this node. The sequence starts at a random value. */
    public long nextId() {
        return lastId.incrementAndGet();
    }

    /**
     * Returns the counter of requests in progress. The protocols count a request from its first byte to the last byte
     * of its response.
     */
    public InFlightRequests inFlight() {
        return inFlight;
    }

    /**
     * Handles a request. The future completes with the response, which may be an error response, and never completes
     * exceptionally.
     *
     * @param check parses and authenticates the request; rejects it by throwing {@link CmqException}
     */
    public CompletableFuture<ApiResponse> handle(
            long id, ClientConnection connection, Supplier<AuthenticatedRequest> check) {
        var begun = meters.now();
        try {
            var request = check.get();
            var action = actions.named(request.action());
            if (inFlight.hasEnded()) {
                // The connection could close before the response. Clients know this text as a reason to try another
                // node.
                throw CmqError.INTERNAL_ERROR
                        .naming("there is no leader at the moment, nothing was done")
                        .withKind(ErrorKind.UNAVAILABLE);
            }
            return dispatcher
                    .dispatch(
                            action,
                            action.traffic() == TrafficClass.RECEIVE ? request.from(connection) : request,
                            connection)
                    .handle((answer, failure) -> {
                        var answered = answer != null ? answer : errorResponse(id, failure, action.failure());
                        meters.count(action.name(), answered.code(), begun);
                        return answered;
                    })
                    .thenCompose(answer -> delayIfThrottled(answer, request.callerId()));
        } catch (RuntimeException | Error failure) {
            var refusal = errorResponse(id, failure, CmqError.INTERNAL_ERROR);
            meters.count(RequestMeters.NO_ACTION, refusal.code(), begun);
            return failure instanceof CmqException reason
                    ? delayIfLoginFailed(refusal, reason, connection.remoteAddress())
                    : CompletableFuture.completedFuture(refusal);
        }
    }

    /** Returns the response to a rejected request, after a delay if it is one of many failed logins of its address. */
    public <T> CompletableFuture<T> delayIfLoginFailed(T response, CmqException reason, String address) {
        var isLogin = reason.error() == CmqError.AUTHENTICATION_FAILED || reason.error() == CmqError.SECRET_ID_UNKNOWN;
        var delay = isLogin ? failedLogins.failed(address) : Duration.ZERO;
        if (delay.isZero()) {
            return CompletableFuture.completedFuture(response);
        }
        var late = new CompletableFuture<T>();
        schedule(delay, () -> late.complete(response));
        return late;
    }

    /** Handles a request and returns the response in decoded form, regardless of which node produced it. */
    public CompletableFuture<Reply> handleDecoded(
            long id, ClientConnection connection, Supplier<AuthenticatedRequest> check) {
        return handle(id, connection, check).thenApply(this::decode);
    }

    /** Returns the reply in a response, whichever node has executed the request. */
    public Reply decode(ApiResponse answer) {
        return answer instanceof ApiResponse.Local own
                ? own.reply()
                : peerAnswers.read(((ApiResponse.Forwarded) answer).written());
    }

    /** Counts a request that a protocol has rejected itself, without passing it to {@link #handle}. */
    public void countRejection(CmqError error) {
        meters.count(RequestMeters.NO_ACTION, error.code(), meters.now());
    }

    /** Runs a short task after a delay, unless this router is closed first. */
    public void schedule(Duration pause, Runnable task) {
        BackgroundTasks.after(threads, pause, task);
    }

    private CompletableFuture<ApiResponse> delayIfThrottled(ApiResponse answer, String account) {
        if (!CmqError.isThrottling(answer.code())) {
            return CompletableFuture.completedFuture(answer);
        }
        var late = new CompletableFuture<ApiResponse>();
        schedule(throttled.next(account), () -> {
            throttled.ended(account);
            late.complete(answer);
        });
        return late;
    }

    private static ApiResponse errorResponse(long id, @Nullable Throwable failure, CmqError ofBugs) {
        var cause = ActionExecutor.unwrapped(failure);
        if (cause instanceof CmqException refusal) {
            return new ApiResponse.Local(Reply.error(refusal));
        }
        if (cause instanceof CancellationException) {
            // The client has disconnected, or this node is stopping.
            return new ApiResponse.Local(Reply.error(CmqError.NO_MESSAGE.exception()));
        }
        LOG.error("Request {} failed", id, cause);
        return new ApiResponse.Local(Reply.error(ofBugs.exception()));
    }

    /**
     * Executes a request that another node has validated and forwarded to this node as the shard's leader. The future completes
     * with the response in the format of {@link PeerResponseCodec}. It fails with
     * {@link io.quorummq.core.queue.NotForwardedException} if no part of the request was executed here, for example
     * because this node is not the leader; the request is never forwarded again. Canceling the future signals that the
     * client has disconnected, which ends a waiting receive.
     */
    public CompletableFuture<byte[]> handleForwarded(int shard, byte[] request) {
        return shards.get(shard).forwarded().perform(request);
    }

    /** Responds to waiting receives with "no message", and waits up to ten seconds for other requests to finish. */
    @Override
    public void close() {
        close(DRAIN_MAX);
    }

    /** Works like {@link #close()}, but waits at most the given time. */
    public void close(Duration drainTimeout) {
        var drained = inFlight.drain();
        longPolls.cancelAll();
        shards.cancelWaits();
        try {
            drained.get(drainTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException unfinished) {
            LOG.warn("Stopping although some requests are still unfinished after {} ms", drainTimeout.toMillis());
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(
                    "Unexpected failure while draining requests at shutdown; this is an internal error", impossible);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        inFlight.end();
        threads.shutdownNow();
    }
}
