/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.QueueEntry;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.core.CmqError;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Creates and checks the many queues of a benchmark over the CMQ API, retrying while a shard has no leader. */
final class ManyQueues {
    /** Tells these queues from the dead-letter and expiry queues that every tenant has. */
    private static final String PREFIX = "queue-";

    private static final int PARALLEL_CALLS = 8;
    private static final int PAGE = 50;
    private static final int SAMPLES = 100;
    private static final int PROGRESS_LINES = 20;
    private static final Duration CALL_MAX = Duration.ofMinutes(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final Duration POLLING_WAIT = Duration.ofSeconds(1);

    private final List<String> names;

    ManyQueues(int count) {
        this.names = IntStream.range(0, count)
                .mapToObj(number -> String.format(Locale.ROOT, "%s%06d", PREFIX, number))
                .toList();
    }

    List<String> names() {
        return names;
    }

    /** Creates the queues in a shuffled order, so that all shards work at the same time. */
    void create(CmqClient cmq, Consumer<String> progress) throws Exception {
        var shuffled = new ArrayList<>(names);
        Collections.shuffle(shuffled, new Random(names.size()));
        var created = new AtomicInteger();
        inParallel(shuffled, name -> {
            create(cmq, name);
            var count = created.incrementAndGet();
            if (count % Math.max(1, names.size() / PROGRESS_LINES) == 0) {
                progress.accept(String.format(Locale.ROOT, "%,d queues created", count));
            }
        });
    }

    private static void create(CmqClient cmq, String name) throws InterruptedException {
        try {
            call(() -> cmq.createQueue(name, Map.of()));
        } catch (CompletionException e) {
            // An attempt whose response was lost may have created it.
            if (!CmqErrorResponseException.is(e, CmqError.QUEUE_EXISTS)) {
                throw e;
            }
        }
    }

    /** Fails unless the pages of ListQueue have every queue exactly once, sorted by name. */
    void requireListed(CmqClient cmq) throws IOException, InterruptedException {
        for (var first = 0; first < names.size(); first += PAGE) {
            var offset = first;
            var page = call(() -> cmq.listQueue(PREFIX, offset, PAGE));
            if (page.totalCount() != names.size()) {
                throw new IOException(
                        "ListQueue counts " + page.totalCount() + " queues, but " + names.size() + " were created");
            }
            var expected = names.subList(offset, Math.min(names.size(), offset + PAGE));
            if (!page.queues().stream().map(QueueEntry::queueName).toList().equals(expected)) {
                throw new IOException("ListQueue with offset " + offset + " did not return the " + expected.size()
                        + " queues from " + expected.get(0) + " in order");
            }
        }
    }

    /** Returns names at equal distances. Shards own ranges of names, so each has some of them. */
    List<String> sample() {
        return IntStream.range(0, SAMPLES)
                .mapToObj(index -> names.get(index * (names.size() - 1) / (SAMPLES - 1)))
                .toList();
    }

    /** Sends one message to each queue of the sample. */
    void send(CmqClient cmq, String mark) throws Exception {
        inParallel(sample(), name -> {
            var parameters = Map.of("queueName", name, "msgBody", mark + name, "deduplicationId", mark);
            call(() -> cmq.call("SendMessage", parameters));
        });
    }

    /** Consumes one message from each queue of the sample, and fails unless it was sent with the given mark. */
    void receive(CmqClient cmq, String mark) throws Exception {
        inParallel(sample(), name -> {
            var message = receiveOne(cmq, name);
            if (!message.body().equals(mark + name)) {
                throw new IOException("queue " + name + " delivered " + message.body() + " instead of " + mark + name);
            }
            call(() -> cmq.batchDeleteMessage(name, List.of(message.receiptHandle())));
        });
    }

    /** A message whose response was lost is delivered again when its lease expires. */
    private static ReceivedMessage receiveOne(CmqClient cmq, String name) throws IOException, InterruptedException {
        var begun = System.nanoTime();
        Optional<ReceivedMessage> message = Optional.empty();
        while (message.isEmpty() && System.nanoTime() - begun < CALL_MAX.toNanos()) {
            message = call(() -> cmq.receiveMessage(name, POLLING_WAIT));
        }
        return message.orElseThrow(() -> new IOException(
                "queue " + name + " has not delivered its confirmed message after " + CALL_MAX.toSeconds() + " s"));
    }

    private static <T> T call(Supplier<CompletableFuture<T>> action) throws InterruptedException {
        return Poller.SYSTEM.retry(
                CALL_MAX,
                RETRY_PAUSE,
                () -> action.get().join(),
                e -> e instanceof CompletionException failure && CmqErrorResponseException.isTransient(failure));
    }

    static <T> void inParallel(List<T> items, Task<T> task) throws Exception {
        var threads = Executors.newFixedThreadPool(PARALLEL_CALLS, Threads.factory("bench-queues"));
        try {
            var results = new ArrayList<Future<Boolean>>();
            for (var item : items) {
                results.add(threads.submit(() -> {
                    task.perform(item);
                    return true;
                }));
            }
            for (var result : results) {
                result.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            threads.shutdownNow();
        }
    }

    interface Task<T> {
        void perform(T item) throws Exception;
    }
}
