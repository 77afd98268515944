/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.remote;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.thread.FutureFailure;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The answers that the other shards of a tenant have given to one request.
 *
 * <p>The rules for queues and subscriptions are checked synchronously, in a sequence of changes that must not wait for
 * another shard. A method that lacks its answer therefore sends the question and throws {@link AnswerPendingException},
 * and {@link #retrying} repeats the request when the answer has arrived. A request must ask all its questions before it
 * changes anything. The answers are not a snapshot: the other shards may change after they have responded.
 */
public final class RemoteQueues {
    /** The instance for a tenant on a single shard. It knows no queues and never waits. */
    public static final RemoteQueues NONE = new RemoteQueues();

    /** Only a redrive of dead letters from many source queues can reach this limit. */
    private static final int NAMES_MAX = 10_000;

    private static final long ID_WAIT_MILLIS_MAX = 2000;

    private final Optional<OtherShards> shards;
    private final Predicate<QueueName> isRemote;
    private final Map<QueueName, CompletableFuture<QueueInfo>> queues = new ConcurrentHashMap<>();
    private final Map<QueueName, CompletableFuture<String>> ids = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Optional<String>>> destinations = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Optional<String>>> quickDestinations = new ConcurrentHashMap<>();
    private final Map<Set<QueueName>, CompletableFuture<List<QueueReference>>> references = new ConcurrentHashMap<>();
    private final Map<QueueName, CompletableFuture<Boolean>> unsubscribed = new ConcurrentHashMap<>();
    private final Map<QueueName, CompletableFuture<Boolean>> discarded = new ConcurrentHashMap<>();

    public RemoteQueues(TenantPart part, OtherShards shards) {
        this.shards = Optional.of(shards);
        this.isRemote = part::isRemote;
    }

    private RemoteQueues() {
        this.shards = Optional.empty();
        this.isRemote = name -> false;
    }

    /** Runs the request, and runs it again whenever it has stopped for an answer. */
    public <T> CompletionStage<T> retrying(Supplier<CompletionStage<T>> request) {
        CompletionStage<T> attempt;
        try {
            attempt = request.get();
        } catch (AnswerPendingException pending) {
            attempt = CompletableFuture.failedStage(pending);
        }
        return attempt.exceptionallyCompose(failure -> {
            if (FutureFailure.cause(failure) instanceof AnswerPendingException pending) {
                return pending.arrival()
                        .thenComposeAsync(
                                arrived -> retrying(request),
                                shards.orElseThrow().executor());
            }
            return CompletableFuture.failedStage(failure);
        });
    }

    /** Returns whether another shard owns the name. */
    public boolean isRemote(QueueName name) {
        return isRemote.test(name);
    }

    /** Returns the queue with a {@linkplain #isRemote remote} name. Fails as {@link OtherShards#find} does. */
    public QueueInfo get(QueueName name) {
        return answerOf(lookUp(name));
    }

    /** Returns the queue with this name, ignoring case, if the name is remote and such a queue exists. */
    public Optional<QueueInfo> find(QueueName name) {
        try {
            return isRemote(name) ? Optional.of(get(name)) : Optional.empty();
        } catch (CmqException rejection) {
            if (rejection.error().code() == CmqError.QUEUE_NOT_FOUND.code()
                    || rejection.error().code() == CmqError.QUEUE_EXISTS.code()) {
                return Optional.empty();
            }
            throw rejection;
        }
    }

    private CompletableFuture<QueueInfo> lookUp(QueueName name) {
        return queues.computeIfAbsent(
                name, first -> shards.orElseThrow().find(name).toCompletableFuture());
    }

    /**
     * Returns the IDs of the queues among these that are remote. The name stands in for the ID of a queue that does not
     * exist or whose shard does not respond quickly, so that showing a queue never fails because of another shard.
     */
    public Map<QueueName, String> idsOf(Collection<QueueName> names) {
        var asked = names.stream()
                .filter(isRemote)
                .distinct()
                .collect(Collectors.toMap(name -> name, name -> ids.computeIfAbsent(name, this::lookUpId)));
        var answers = new HashMap<QueueName, String>();
        asked.forEach((name, id) -> answers.put(name, answerOf(id)));
        return answers;
    }

    private CompletableFuture<String> lookUpId(QueueName name) {
        return lookUp(name)
                .handle((queue, failure) -> queue != null && queue.name().equals(name) ? queue.id() : name.value())
                .completeOnTimeout(name.value(), ID_WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    /** Works like {@link OtherShards#destinationOf}. */
    public Optional<String> destinationOf(String queue) {
        if (shards.isEmpty()) {
            return Optional.empty();
        }
        if (destinations.size() >= NAMES_MAX && !destinations.containsKey(queue)) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "source queues on other shards",
                    NAMES_MAX + 1,
                    "at most " + NAMES_MAX + " in one move; start another move for the remaining messages");
        }
        return answerOf(destinations.computeIfAbsent(
                queue, first -> shards.orElseThrow().destinationOf(queue).toCompletableFuture()));
    }

    /** Works like {@link #destinationOf}, but ignores the shards that do not respond quickly. */
    public Optional<String> quickDestinationOf(String queue) {
        return shards.flatMap(others -> answerOf(
                quickDestinations.computeIfAbsent(queue, first -> emptyUnlessQuick(others.destinationOf(queue)))));
    }

    /** Completes with the result of a search among the shards, or with an empty one if the search fails or is slow. */
    public static <T> CompletableFuture<Optional<T>> emptyUnlessQuick(CompletionStage<Optional<T>> search) {
        return search.exceptionally(unavailable -> Optional.empty())
                .toCompletableFuture()
                .completeOnTimeout(Optional.empty(), ID_WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    /** Works like {@link OtherShards#referencesTo}. */
    public List<QueueReference> referencesTo(Set<QueueName> targets) {
        if (shards.isEmpty() || targets.isEmpty()) {
            return List.of();
        }
        return answerOf(references.computeIfAbsent(
                Set.copyOf(targets),
                first -> shards.orElseThrow().referencesTo(first).toCompletableFuture()));
    }

    /** Works like {@link OtherShards#deleteSubscriptionsOf}. Returns normally once the subscriptions are deleted. */
    public void deleteSubscriptionsOf(QueueName queue) {
        answerOf(unsubscribed.computeIfAbsent(
                queue,
                first -> shards.orElseThrow()
                        .deleteSubscriptionsOf(queue)
                        .thenApply(deleted -> true)
                        .toCompletableFuture()));
    }

    /** Works like {@link OtherShards#discardMessagesFor}. Returns normally once the messages are discarded. */
    public void discardMessagesFor(QueueName queue) {
        shards.ifPresent(others -> answerOf(discarded.computeIfAbsent(
                queue,
                first ->
                        others.discardMessagesFor(queue).thenApply(done -> true).toCompletableFuture())));
    }

    private static <T> T answerOf(CompletableFuture<T> answer) {
        if (!answer.isDone()) {
            throw new AnswerPendingException(answer);
        }
        try {
            return answer.join();
        } catch (CompletionException failure) {
            if (FutureFailure.cause(failure) instanceof CmqException rejection) {
                throw rejection;
            }
            throw failure;
        }
    }
}
