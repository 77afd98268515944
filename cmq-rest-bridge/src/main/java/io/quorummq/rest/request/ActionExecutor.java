/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.core.Audit;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.BrokerClosedException;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.NotForwardedException;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.remote.TenantPart;
import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.ActionRegistry;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import io.quorummq.rest.action.ShardChoice;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes requests on the broker that is active on this node. An error or a read result is not trusted if the node
 * lost leadership in the meantime. In that case the request had no effect and may be executed on another node.
 */
final class ActionExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(ActionExecutor.class);

    private final ShardLeader leader;
    private final ActionRegistry actions;
    private final CmqQueueService queues;
    private final ShardClient shardClient;

    ActionExecutor(ShardLeader leader, ActionRegistry actions, CmqQueueService queues, ShardClient shardClient) {
        this.leader = leader;
        this.actions = actions;
        this.queues = queues;
        this.shardClient = shardClient;
    }

    /**
     * Executes a request and completes with its reply, which may be an error reply. Fails with
     * {@link NotForwardedException} if the request had no effect because its tenant or name is on another shard or no
     * broker is active on this node, and with {@link CancellationException} if a receive was canceled.
     *
     * @param waits see {@link Caller#registerWait}
     */
    CompletableFuture<Reply> execute(AuthenticatedRequest request, BiConsumer<CompletableFuture<?>, Duration> waits) {
        var broker = leader.broker();
        return broker.isEmpty()
                ? CompletableFuture.failedFuture(noActiveBroker())
                : new Execution(request, broker.get(), waits).begin();
    }

    /** Returns the error for a request that was submitted to a broker that never reported the outcome. */
    static CmqException unknownOutcome() {
        return CmqError.INTERNAL_ERROR
                .naming("the leader was lost, it is unknown whether this was done")
                .withKind(ErrorKind.LEADER_LOST);
    }

    private static NotForwardedException noActiveBroker() {
        return new NotForwardedException("no broker is active on this node");
    }

    /** Returns the cause of a failure, without the wrapper exceptions that futures add. */
    static @Nullable Throwable unwrapped(@Nullable Throwable failure) {
        return failure == null ? null : FutureFailure.cause(failure);
    }

    private final class Execution implements Caller {
        private final AuthenticatedRequest request;
        private final Broker broker;
        private final BiConsumer<CompletableFuture<?>, Duration> waits;
        private final CompletableFuture<Reply> reply = new CompletableFuture<>();
        private final Set<String> usedParameters = ConcurrentHashMap.newKeySet(1);
        private final AtomicBoolean isInGate = new AtomicBoolean();
        private final Instant began = Audit.now();
        private @Nullable Action action;

        /** Whether the request's queue or move is on another shard, which executes and audits the request. */
        private volatile boolean isForAnotherShard;

        Execution(AuthenticatedRequest request, Broker broker, BiConsumer<CompletableFuture<?>, Duration> waits) {
            this.request = request;
            this.broker = broker;
            this.waits = waits;
        }

        CompletableFuture<Reply> begin() {
            try {
                var named = request.isFromShard()
                        ? actions.namedByShard(request.action())
                        : actions.named(request.action());
                action = named;
                if (!named.isReadOnly()) {
                    if (!broker.requests().tryEnter()) {
                        return CompletableFuture.failedFuture(noActiveBroker());
                    }
                    isInGate.set(true);
                }
                var params =
                        named.isAudited() ? request.params().reportingReadsTo(usedParameters::add) : request.params();
                var asked = params.text("tenant").map(TenantName::new);
                var isOfActingTenant = named.shardChoice() == ShardChoice.ACTING_TENANT;
                var all = NativeRequests.isMarked(params.all()) ? queues.forNativeRequest() : queues;
                var own = isOfActingTenant ? all.as(account(), asked) : all.asTenantManager(account(), asked);
                var part = isOfActingTenant ? own.part() : Optional.<TenantPart>empty();
                CompletionStage<Reply> performed;
                if (part.isPresent()) {
                    performed = performSpread(named, own, params, part.get());
                } else {
                    own.admit(named.traffic());
                    performed = perform(named, own, params);
                }
                // The broker completes its stages on a pool thread that may write the response, which saves a thread
                // handoff.
                performed.whenComplete(this::end);
            } catch (RuntimeException | Error failure) {
                end(null, failure);
            }
            return reply;
        }

        private CompletionStage<Reply> perform(Action named, CmqQueueService own, RequestParams params) {
            return broker.traces().onBehalfOf(request.callerId(), () -> named.perform(own, params, this));
        }

        /** Executes a request of a tenant that is on several shards. Only its first shard counts it toward the limit. */
        private CompletionStage<Reply> performSpread(
                Action named, CmqQueueService ofShard, RequestParams params, TenantPart part) {
            var route = named.route(params);
            if (!request.isFromShard() || route instanceof Route.Owner) {
                route.firstStop().ifPresent(part::requireOwner);
            }
            var relay = new CompletableFuture<Optional<Reply>>();
            var shards = new TenantShards(
                    (shard, sent) -> shardClient.send(shard, sent, relay), shardClient.threads(), part, request);
            var own = ofShard.with(new RemoteQueues(part, shards));
            var missing = route instanceof Route.Holder holder && !holder.isIn(own) ? holder : null;
            if (request.isFromShard()) {
                isForAnotherShard = missing != null;
                return isForAnotherShard
                        ? CompletableFuture.completedStage(TenantShards.gone())
                        : performWithAnswers(named, own, params).thenApply(shards::withKnownShards);
            }
            own.admit(named.traffic());
            if (route instanceof Route.Merged merged) {
                return merged.merger().merge(shards, own, this).thenApply(shards::withUnavailableShards);
            }
            if (missing == null) {
                return performWithAnswers(named, own, params);
            }
            named.pollingTime(params).ifPresent(atMost -> registerWait(relay, atMost));
            BackgroundTasks.whenDone(shards.relayTo(missing, broker.foreignQueues()), (relayed, failure) -> {
                if (failure == null) {
                    relay.complete(relayed);
                } else {
                    relay.completeExceptionally(failure);
                }
            });
            return relay.thenCompose(relayed -> {
                isForAnotherShard = relayed.isPresent();
                return relayed.map(CompletableFuture::completedStage)
                        .orElseGet(() -> performWithAnswers(named, own, params));
            });
        }

        private CompletionStage<Reply> performWithAnswers(Action named, CmqQueueService own, RequestParams params) {
            return own.remote().retrying(() -> {
                // A broker that has started while the request waited may no longer own the name.
                if (!isStillLeader()) {
                    throw new BrokerClosedException();
                }
                return perform(named, own, params);
            });
        }

        private void end(@Nullable Reply performed, @Nullable Throwable failure) {
            try {
                respond(performed, failure);
            } finally {
                leaveGate();
            }
        }

        private void leaveGate() {
            if (isInGate.getAndSet(false)) {
                broker.requests().leave();
            }
        }

        private void respond(@Nullable Reply performed, @Nullable Throwable failure) {
            var cause = unwrapped(failure);
            if (cause instanceof MisroutedException misrouted) {
                reply.completeExceptionally(new NotForwardedException(String.valueOf(misrouted.getMessage())));
                return;
            }
            if (action != null && action.isAudited() && !isForAnotherShard && mayHaveEffect(action, cause)) {
                Audit.log(
                        request.callerId(),
                        action.name()
                                + (performed == null ? ", with unknown outcome, " : " ")
                                + request.formatParameters(usedParameters),
                        began);
            }
            if (performed != null) {
                var didNothing = onlyReads()
                        || performed.outcome() == CmqError.DELETE_FAILED
                        || performed.outcome() == CmqError.ALL_HANDLES_INVALID;
                if (didNothing && !isStillLeader()) {
                    reply.completeExceptionally(noActiveBroker());
                } else {
                    reply.complete(performed);
                }
            } else if (cause instanceof CancellationException cancelled) {
                reply.completeExceptionally(cancelled);
            } else if (cause instanceof BrokerClosedException
                    || (!isStillLeader() && (cause instanceof CmqException || onlyReads()))) {
                reply.completeExceptionally(noActiveBroker());
            } else {
                reply.complete(Reply.error(toError(cause)));
            }
        }

        /** A rejected request has no effect, unless it spans shards and failed because one of them is unavailable. */
        private static boolean mayHaveEffect(Action action, @Nullable Throwable cause) {
            return !(cause instanceof CmqException rejection)
                    || (action.shardChoice() == ShardChoice.METADATA && rejection.error() == CmqError.INTERNAL_ERROR);
        }

        private CmqException toError(@Nullable Throwable cause) {
            if (cause instanceof CmqException refusal) {
                return refusal;
            }
            if (!isStillLeader()) {
                LOG.info(
                        "Request {} was in progress when this node lost leadership, so its outcome is" + " unknown: {}",
                        request.id(),
                        String.valueOf(cause));
                return unknownOutcome();
            }
            LOG.error("Request {} failed", request.id(), cause);
            return (action == null ? CmqError.INTERNAL_ERROR : action.failure()).exception();
        }

        private boolean onlyReads() {
            return action != null && action.isReadOnly();
        }

        @SuppressWarnings("ReferenceEquality")
        private boolean isStillLeader() {
            return leader.broker().filter(now -> now == broker).isPresent();
        }

        @Override
        public String account() {
            return request.account();
        }

        @Override
        public String host() {
            return request.host();
        }

        @Override
        public String clientHost() {
            return request.clientHost();
        }

        @Override
        public Duration waited() {
            return request.waited();
        }

        @Override
        public void registerWait(CompletableFuture<?> work, Duration atMost) {
            leaveGate(); // A stopping broker ends a long poll instead of waiting for it.
            waits.accept(work, atMost);
        }
    }
}
