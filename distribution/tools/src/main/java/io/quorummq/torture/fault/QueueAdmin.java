/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqRefusal;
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

/** Does to queues what an operator does, by CMQ's HTTP API or at the command line; repeats what was not answered. */
final class QueueAdmin implements AutoCloseable {
    /** A queue is gone, empty or there within this time, whatever the machine does beside it. */
    private static final Duration DONE_MAX = Duration.ofSeconds(60);

    /** The same for what takes many calls. */
    private static final Duration HOLDS_MAX = Duration.ofMinutes(2);

    /** There is no such queue, or one whose name differs in letter case alone; or there is one already. */
    private static final Set<Integer> DONE_ALREADY = Set.of(4440, 4460);

    private static final int PARALLEL_CALLS = 8;

    private final Ground ground;
    private final CmqClient cmq;

    QueueAdmin(Ground ground) throws InterruptedException {
        this.ground = ground;
        this.cmq = ground.cluster().cmq(ground.cluster().awaitLeader(Waits.WHOLE_MAX));
    }

    CmqClient cmq() {
        return cmq;
    }

    /** Returns when it is done, be it by a call whose answer was lost; fails when it cannot be done. */
    void perform(String what, Function<CmqClient, CompletableFuture<?>> action) throws Exception {
        Waits.until(ground, DONE_MAX, "'" + what + "' has not completed", () -> {
            try {
                action.apply(cmq).get();
                return true;
            } catch (ExecutionException e) {
                return e.getCause() instanceof CmqRefusal refusal && DONE_ALREADY.contains(refusal.code());
            }
        });
    }

    /** The same at the command line as often as by HTTP, as lots fall. */
    void change(Function<CmqClient, CompletableFuture<?>> byHttp, String... words) throws Exception {
        var what = "queue " + String.join(" ", words);
        if (ground.random().nextBoolean()) {
            perform(what, byHttp);
            return;
        }
        var command = Stream.concat(Stream.of("queue"), Stream.of(words)).toArray(String[]::new);
        await("'" + what + "' has not completed", unused -> {
            var cluster = ground.cluster();
            var outcome = cluster.command(cluster.awaitLeader(Waits.WHOLE_MAX), command);
            return outcome.isDone()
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

    /** Fails when a call is answered as if there were a queue of this name. */
    void requireMissing(String what, Function<CmqClient, CompletableFuture<?>> action) throws Exception {
        await("'" + what + "' has not received a response", unused -> {
            try {
                var answer = action.apply(cmq).get();
                throw new FaultFailure("'" + what + "' succeeded although the queue was deleted: " + answer);
            } catch (ExecutionException e) {
                return e.getCause() instanceof CmqRefusal refusal && DONE_ALREADY.contains(refusal.code());
            }
        });
    }

    /** What a call answers; fails when it is refused. */
    <T> T answer(String what, Function<CmqClient, CompletableFuture<T>> call) throws Exception {
        var answers = new ArrayList<T>();
        await("'" + what + "' has not received a response", unused -> {
            answers.add(call.apply(cmq).get());
            return true;
        });
        return answers.get(0);
    }

    /** The number of messages in a queue, in any state. */
    long messagesIn(String queue) throws ExecutionException, InterruptedException {
        var counts = cmq.queueAttributes(queue).get();
        return counts.activeMessages() + counts.inactiveMessages() + counts.delayedMessages();
    }

    /** What somebody has set on a queue. */
    Map<String, Object> settings(String queue) throws Exception {
        var settings = new TreeMap<>(
                answer("show " + queue, client -> client.queueAttributes(queue)).members());
        settings.keySet().removeIf(name -> name.toLowerCase(Locale.ROOT).endsWith("msgnum") || name.endsWith("Time"));
        return settings;
    }

    /** Asks until it holds; what is not answered does not hold yet. */
    void await(String otherwise, Question question) throws Exception {
        Waits.until(ground, HOLDS_MAX, otherwise, () -> {
            try {
                return question.holds(cmq);
            } catch (ExecutionException e) {
                return false;
            }
        });
    }

    /** Something that a call answers. */
    interface Question {
        boolean holds(CmqClient cmq) throws Exception;
    }

    @Override
    public void close() {
        cmq.close();
    }
}
