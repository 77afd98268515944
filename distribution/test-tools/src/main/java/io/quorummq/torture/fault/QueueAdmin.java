/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.credential.Credential;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Performs administrative operations on queues for the fault-injection test, through the CMQ
 * HTTP API or the CLI, and retries those that receive no response.
 */
final class QueueAdmin implements AutoCloseable {
    /** The time within which a queue must be deleted, cleared or created, however busy the machine is. */
    private static final Duration DONE_MAX = Duration.ofSeconds(60);

    /** The timeout for operations that take many calls. */
    private static final Duration HOLDS_MAX = Duration.ofMinutes(2);

    /**
     * The error codes for a queue that does not exist, that differs from another only in letter case, or that already
     * exists.
     */
    private static final Set<Integer> DONE_ALREADY = Set.of(4440, 4460);

    private static final int PARALLEL_CALLS = 8;

    private final FaultContext context;
    private final CmqClient cmq;

    /** Creates an instance for the queues of the default tenant. */
    QueueAdmin(FaultContext context) throws InterruptedException {
        this(context, context.cluster().access().credential());
    }

    /** Creates an instance for the queues of any tenant. {@link #change} is available only for the default tenant. */
    QueueAdmin(FaultContext context, Credential login) throws InterruptedException {
        this.context = context;
        this.cmq = context.cluster().cmq(context.cluster().awaitLeader(FaultWaits.RECOVERY_MAX), login);
    }

    CmqClient cmq() {
        return cmq;
    }

    /**
     * Retries an action until it has taken effect, possibly through a call whose response was lost. Fails on timeout.
     */
    void perform(String what, Function<CmqClient, CompletableFuture<?>> action) throws Exception {
        FaultWaits.until(context, DONE_MAX, "'" + what + "' has not completed", () -> {
            try {
                action.apply(cmq).get();
                return true;
            } catch (ExecutionException e) {
                return e.getCause() instanceof CmqErrorResponseException rejection
                        && DONE_ALREADY.contains(rejection.code());
            }
        });
    }

    /** Performs an action through either the CLI or HTTP, chosen at random with equal probability. */
    void change(Function<CmqClient, CompletableFuture<?>> byHttp, String... words) throws Exception {
        var what = "queue " + String.join(" ", words);
        if (context.random().nextBoolean()) {
            perform(what, byHttp);
            return;
        }
        var command = Stream.concat(Stream.of("queue"), Stream.of(words)).toArray(String[]::new);
        await("'" + what + "' has not completed", _ -> {
            var cluster = context.cluster();
            var outcome = cluster.command(cluster.awaitLeader(FaultWaits.RECOVERY_MAX), command);
            return outcome.isSuccess()
                    || DONE_ALREADY.stream().anyMatch(code -> outcome.err().contains("code " + code));
        });
    }

    /** Deletes those of the queues that exist, several at a time. */
    void deleteAll(List<String> queues) throws Exception {
        for (var first = 0; first < queues.size(); first += PARALLEL_CALLS) {
            var batch = queues.subList(first, Math.min(queues.size(), first + PARALLEL_CALLS));
            var calls = batch.stream().map(cmq::deleteQueue).toList();
            for (var i = 0; i < batch.size(); i++) {
                var queue = batch.get(i);
                if (calls.get(i).handle((reply, failure) -> failure != null).get()) {
                    perform("delete " + queue, client -> client.deleteQueue(queue));
                }
            }
        }
    }

    /** Fails if a call succeeds as if the queue still existed. */
    void requireMissing(String what, Function<CmqClient, CompletableFuture<?>> action) throws Exception {
        await("'" + what + "' has not received a response", _ -> {
            try {
                var answer = action.apply(cmq).get();
                throw new FaultFailure("'" + what + "' succeeded although the queue was deleted: " + answer);
            } catch (ExecutionException e) {
                return e.getCause() instanceof CmqErrorResponseException rejection
                        && DONE_ALREADY.contains(rejection.code());
            }
        });
    }

    /** Retries a call until it succeeds, and returns its response. Fails on timeout. */
    <T> T callWithRetry(String what, Function<CmqClient, CompletableFuture<T>> call) throws Exception {
        var answers = new ArrayList<T>();
        await("'" + what + "' has not received a response", _ -> {
            answers.add(call.apply(cmq).get());
            return true;
        });
        return answers.get(0);
    }

    /** Returns the number of messages in a queue, in any state. */
    long messagesIn(String queue) throws ExecutionException, InterruptedException {
        var counts = cmq.queueAttributes(queue).get();
        return counts.activeMessages() + counts.inactiveMessages() + counts.delayedMessages();
    }

    /** Returns the configured attributes of a queue, without counts and timestamps. */
    Map<String, Object> settings(String queue) throws Exception {
        var settings = new TreeMap<>(callWithRetry("show " + queue, client -> client.queueAttributes(queue))
                .members());
        settings.keySet().removeIf(name -> name.toLowerCase(Locale.ROOT).endsWith("msgnum") || name.endsWith("Time"));
        settings.remove("shard"); // A split changes it.
        return settings;
    }

    /** Polls until the condition holds. A failed call counts as the condition not holding yet. */
    void await(String otherwise, CmqCondition question) throws Exception {
        FaultWaits.until(context, HOLDS_MAX, otherwise, () -> {
            try {
                return question.holds(cmq);
            } catch (ExecutionException e) {
                return false;
            }
        });
    }

    /** A condition that is evaluated with CMQ calls. */
    interface CmqCondition {
        boolean holds(CmqClient cmq) throws Exception;
    }

    @Override
    public void close() {
        cmq.close();
    }
}
