/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.Page;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.remote.ForeignQueueNames;
import io.quorummq.core.remote.OtherShards;
import io.quorummq.core.remote.QueueInfo;
import io.quorummq.core.remote.QueueReference;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.remote.TenantPart;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.ReplyMerger;
import io.quorummq.rest.action.Route;
import io.quorummq.rest.action.shard.DiscardWaitingMessages;
import io.quorummq.rest.action.shard.FindQueue;
import io.quorummq.rest.action.shard.ListReferences;
import io.quorummq.rest.action.shard.Locate;
import io.quorummq.rest.action.shard.UnsubscribeQueue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/**
 * Calls the shards of a spread tenant on behalf of one request.
 *
 * <p>The layout is not asked which shards these are, because it may lack the newest one. A shard's own record names
 * every shard that was split off it, so each reply lists the shards that its sender knows. If a reply names an unknown
 * shard, all shards are asked again, because an earlier reply may date from before that split.
 */
final class TenantShards implements OtherShards, ReplyMerger.Shards {
    private static final String KNOWN_SHARDS = "knownShards";
    private static final String GONE = "goneFromShard";

    private final BiFunction<OptionalInt, AuthenticatedRequest, CompletableFuture<Reply>> send;
    private final Executor executor;
    private final TenantPart part;
    private final AuthenticatedRequest request;
    private final Set<Integer> known;
    private final Set<Integer> unavailable = new ConcurrentSkipListSet<>();

    /**
     * Creates the calls for one request.
     *
     * @param send works like {@link ShardClient#send}
     */
    TenantShards(
            BiFunction<OptionalInt, AuthenticatedRequest, CompletableFuture<Reply>> send,
            Executor executor,
            TenantPart part,
            AuthenticatedRequest request) {
        this.send = send;
        this.executor = executor;
        this.part = part;
        this.request = request;
        this.known = new ConcurrentSkipListSet<>(part.tenant().shards());
    }

    /** Returns a reply for another shard, with the shards that this one knows. */
    Reply withKnownShards(Reply reply) {
        var members = new LinkedHashMap<>(reply.members());
        members.put(KNOWN_SHARDS, List.copyOf(known));
        return new Reply(reply.details(), members);
    }

    /** Returns the reply to a relayed request whose queue or move has left this shard since it was located here. */
    static Reply gone() {
        return Reply.of(GONE, true);
    }

    /**
     * Executes the request on the shard that has its queue or move. Completes with that shard's reply, which may be an
     * error reply, or with an empty result if no other shard has it.
     */
    CompletionStage<Optional<Reply>> relayTo(Route.Holder wanted, ForeignQueueNames foreign) {
        var search = wanted instanceof Route.NamedQueue queue ? locateQualified(queue, foreign) : locate(wanted);
        return search.thenCompose(found -> {
            if (found.isEmpty()) {
                return CompletableFuture.completedStage(Optional.empty());
            }
            return send.apply(OptionalInt.of(found.get().shard()), request.relayed())
                    .thenCompose(reply -> reply.members().containsKey(GONE)
                            ? relayTo(wanted, foreign)
                            : CompletableFuture.completedStage(
                                    Optional.of(new Reply(reply.details(), learnShards(reply)))));
        });
    }

    /** Ignores the shards that do not respond quickly unless the queue is known to exist, because most names are simply missing. */
    private CompletionStage<Optional<Location>> locateQualified(Route.NamedQueue queue, ForeignQueueNames foreign) {
        var name = part.tenant().name().addressOf(queue.name());
        var search = locate(queue).thenApply(found -> {
            foreign.update(name, found.isPresent());
            return found;
        });
        // The request must not continue on the JDK's timer thread.
        return foreign.contains(name)
                ? search
                : RemoteQueues.emptyUnlessQuick(search).thenApplyAsync(found -> found, executor);
    }

    /** Completes with another shard that has the object, as soon as one says so, or else when all have denied it. */
    private CompletionStage<Optional<Location>> locate(Route.Holder wanted) {
        var found = new CompletableFuture<Optional<Location>>();
        var question = request.asking(new Locate(), Locate.parameters(wanted));
        var all = callAll(
                false,
                shard -> call(OptionalInt.of(shard), question).thenApply(members -> {
                    Locate.result(members).ifPresent(text -> found.complete(Optional.of(new Location(shard, text))));
                    return members;
                }));
        BackgroundTasks.whenDone(all, (replies, failure) -> {
            if (failure == null) {
                found.complete(Optional.empty());
            } else {
                found.completeExceptionally(failure);
            }
        });
        return found;
    }

    @Override
    public int count() {
        return known.size();
    }

    @Override
    public CompletionStage<SortedMap<Integer, Map<String, Object>>> ask(IntFunction<Page.Window> windows) {
        IntFunction<CompletableFuture<Map<String, Object>>> ask =
                shard -> call(OptionalInt.of(shard), request.forWindow(windows.apply(shard)));
        if (!request.params().allowsPartial()) {
            return callAll(true, ask);
        }
        return callAll(true, shard -> callIfAvailable(shard, ask)).thenApply(replies -> {
            replies.keySet().removeAll(unavailable);
            if (replies.isEmpty()) {
                throw CmqError.INTERNAL_ERROR
                        .explained("all shards of the tenant are unavailable")
                        .withKind(ErrorKind.UNAVAILABLE);
            }
            return replies;
        });
    }

    /** Completes without members if the shard is unavailable, or was when this request last called it. */
    private CompletableFuture<Map<String, Object>> callIfAvailable(
            int shard, IntFunction<CompletableFuture<Map<String, Object>>> call) {
        if (unavailable.contains(shard)) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return call.apply(shard).exceptionallyCompose(failure -> {
            if (FutureFailure.cause(failure) instanceof CmqException rejection
                    && rejection.error() == CmqError.INTERNAL_ERROR) {
                unavailable.add(shard);
                return CompletableFuture.completedFuture(Map.of());
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /** Returns a merged reply with the shards that it leaves out, if there are any. */
    Reply withUnavailableShards(Reply reply) {
        if (unavailable.isEmpty()) {
            return reply;
        }
        var members = new LinkedHashMap<>(reply.members());
        members.put(ReplyMerger.UNAVAILABLE_SHARDS, List.copyOf(unavailable));
        return new Reply(reply.details(), members);
    }

    @Override
    public CompletionStage<QueueInfo> find(QueueName name) {
        return call(OptionalInt.empty(), request.asking(new FindQueue(), FindQueue.parameters(name)))
                .thenApply(members -> FindQueue.result(part.tenant().name(), members));
    }

    @Override
    public CompletionStage<Optional<String>> destinationOf(String queue) {
        return locate(new Route.QueueHolder(queue)).thenApply(found -> found.map(Location::destination));
    }

    @Override
    public CompletionStage<List<QueueReference>> referencesTo(Set<QueueName> targets) {
        var question = request.asking(new ListReferences(), ListReferences.parameters(targets));
        return callAll(false, shard -> call(OptionalInt.of(shard), question))
                .thenApply(replies -> replies.values().stream()
                        .flatMap(members -> ListReferences.result(part.tenant().name(), members).stream())
                        .toList());
    }

    @Override
    public CompletionStage<Void> deleteSubscriptionsOf(QueueName queue) {
        var command = request.asking(new UnsubscribeQueue(), UnsubscribeQueue.parameters(queue));
        return callAll(false, shard -> call(OptionalInt.of(shard), command))
                .exceptionally(failure -> {
                    throw CmqError.INTERNAL_ERROR.explained("a shard of the tenant did not delete the queue's"
                            + " subscriptions, so the queue still exists but may have lost some of them");
                })
                .thenAccept(replies -> {});
    }

    @Override
    public CompletionStage<Void> discardMessagesFor(QueueName queue) {
        var command = request.asking(new DiscardWaitingMessages(), DiscardWaitingMessages.parameters(queue));
        return callAll(false, shard -> callIfAvailable(shard, same -> call(OptionalInt.of(shard), command)))
                .thenAccept(replies -> {
                    if (replies.values().stream().anyMatch(DiscardWaitingMessages::hasMore)) {
                        throw CmqError.INTERNAL_ERROR.explained("other shards have not yet deleted all messages"
                                + " that wait for the queue; repeat the request, or see 'quorummq shard outboxes'");
                    }
                });
    }

    @Override
    public Executor executor() {
        return executor;
    }

    private CompletableFuture<SortedMap<Integer, Map<String, Object>>> callAll(
            boolean includesOwn, IntFunction<CompletableFuture<Map<String, Object>>> call) {
        var asked = Set.copyOf(known);
        var calls = new HashMap<Integer, CompletableFuture<Map<String, Object>>>();
        for (int shard : asked) {
            if (includesOwn || shard != part.shard()) {
                calls.put(shard, call.apply(shard));
            }
        }
        return CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> {
                    if (!asked.containsAll(known)) {
                        return callAll(includesOwn, call);
                    }
                    SortedMap<Integer, Map<String, Object>> replies = new TreeMap<>();
                    calls.forEach((shard, reply) -> replies.put(shard, reply.join()));
                    return CompletableFuture.completedFuture(replies);
                });
    }

    /** Completes with the members of the reply, or fails with its error. */
    private CompletableFuture<Map<String, Object>> call(OptionalInt shard, AuthenticatedRequest question) {
        return send.apply(shard, question).thenApply(reply -> {
            if (reply.outcome() == CmqError.SUCCESS) {
                return learnShards(reply);
            }
            // A request from a shard is not rate-limited, so it is throttled only if too many wait for a leader.
            if (reply.outcome() == CmqError.INTERNAL_ERROR
                    || CmqError.isThrottling(reply.outcome().code())) {
                var which = shard.isPresent() ? "shard " + shard.getAsInt() : "another shard";
                throw CmqError.INTERNAL_ERROR
                        .explained(which + " of the tenant is unavailable, nothing was done")
                        .withKind(ErrorKind.UNAVAILABLE);
            }
            throw new CmqException(reply.details());
        });
    }

    /** Returns the members of a reply without the shards that its sender knows, which are remembered. */
    private Map<String, Object> learnShards(Reply reply) {
        var members = new LinkedHashMap<>(reply.members());
        if (members.remove(KNOWN_SHARDS) instanceof List<?> shards) {
            shards.forEach(shard -> known.add(((Number) shard).intValue()));
        }
        return members;
    }

    /** The shard that has a queue or a move, and the {@linkplain Locate#result result} that it reported. */
    private record Location(int shard, String destination) {}
}
