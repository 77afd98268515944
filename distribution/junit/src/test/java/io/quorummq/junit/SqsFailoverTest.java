/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.testing.LongGroup;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** Kills leaders while SQS clients send and receive through all nodes, and repeat every request that fails. */
@Isolated
@LongGroup.Failover
final class SqsFailoverTest {
    private static final int GROUPS = 4;
    private static final int KILLS = 4;
    private static final int MESSAGES_BETWEEN_KILLS = 2000;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @RegisterExtension
    final QuorumMqCluster cluster = new QuorumMqCluster();

    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicInteger confirmed = new AtomicInteger();
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();
    private final Map<String, String> ids = new ConcurrentHashMap<>();
    private final Map<String, Integer> highest = new ConcurrentHashMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private List<SqsUser> users = List.of();
    private volatile boolean isSending = true;
    private volatile boolean isReceiving = true;

    @Test
    void fifoQueueLosesNothingStoresNothingTwiceAndKeepsItsOrder() {
        users = cluster.nodes().stream()
                .map(node -> SqsUser.of(node.cmqUrl().resolve("/"), cluster.secretId(), cluster.secretKey()))
                .toList();
        var fifo = users.getFirst().create("jobs.fifo", "VisibilityTimeout", "3");
        var standard = users.getFirst().create("jobs", "VisibilityTimeout", "3");
        var threads = Executors.newCachedThreadPool();
        try {
            var senders = IntStream.rangeClosed(0, GROUPS)
                    .mapToObj(group ->
                            CompletableFuture.runAsync(() -> send(group == GROUPS ? standard : fifo, group), threads))
                    .toList();
            var receivers = Stream.of(fifo, fifo, fifo, standard)
                    .map(url -> CompletableFuture.runAsync(() -> receive(url), threads))
                    .toList();
            for (var kill = 0; kill <= KILLS; kill++) {
                var before = confirmed.get();
                await().atMost(PATIENCE).until(() -> confirmed.get() > before + MESSAGES_BETWEEN_KILLS);
                if (kill < KILLS) {
                    var leader = cluster.leader();
                    cluster.kill(leader);
                    cluster.leader();
                    cluster.restart(leader);
                }
            }
            isSending = false;
            senders.forEach(CompletableFuture::join);
            await().atMost(PATIENCE).until(() -> received.containsAll(sent) && isEmpty(fifo) && isEmpty(standard));
            isReceiving = false;
            receivers.forEach(CompletableFuture::join);
        } finally {
            isSending = false;
            isReceiving = false;
            threads.shutdownNow();
            users.forEach(SqsUser::close);
        }

        assertThat(violations).isEmpty();
        assertThat(received).hasSameSizeAs(sent);
    }

    private boolean isEmpty(String url) {
        var counts = repeated(user -> user.attributes(url));
        return counts.get("ApproximateNumberOfMessages").equals("0")
                && counts.get("ApproximateNumberOfMessagesNotVisible").equals("0");
    }

    /** Sends every batch twice to a FIFO queue, so that some repeats meet a new leader. */
    private void send(String url, int group) {
        var isFifo = url.endsWith(".fifo");
        for (var next = 0; isSending; next += 10) {
            var entries = IntStream.range(next, next + 10)
                    .mapToObj(number -> group + "-" + number)
                    .map(body -> SendMessageBatchRequestEntry.builder()
                            .id(body)
                            .messageBody(body)
                            .messageGroupId("g" + group)
                            .messageDeduplicationId(isFifo ? body : null)
                            .build())
                    .toList();
            for (var round = 0; round < (isFifo ? 2 : 1); round++) {
                for (var stored : repeated(user -> user.sqs()
                                .sendMessageBatch(
                                        request -> request.queueUrl(url).entries(entries)))
                        .successful()) {
                    sent.add(stored.id());
                    if (isFifo) {
                        checkId(stored.id(), stored.messageId());
                    }
                }
            }
            confirmed.addAndGet(entries.size());
        }
    }

    private void receive(String url) {
        while (isReceiving) {
            var messages = repeated(user -> user.sqs()
                    .receiveMessage(request ->
                            request.queueUrl(url).maxNumberOfMessages(10).waitTimeSeconds(1))
                    .messages());
            for (var message : messages) {
                received.add(message.body());
                if (url.endsWith(".fifo")) {
                    check(message);
                }
            }
            if (!messages.isEmpty()) {
                var entries = messages.stream()
                        .map(message -> DeleteMessageBatchRequestEntry.builder()
                                .id(message.body())
                                .receiptHandle(message.receiptHandle())
                                .build())
                        .toList();
                repeated(user -> user.sqs()
                                .deleteMessageBatch(
                                        request -> request.queueUrl(url).entries(entries)))
                        .successful()
                        .forEach(result -> deleted.add(result.id()));
            }
        }
    }

    private void check(Message message) {
        var body = message.body();
        var group = body.substring(0, body.indexOf('-'));
        var number = Integer.parseInt(body.substring(group.length() + 1));
        checkId(body, message.messageId());
        if (deleted.contains(body)) {
            violations.add(body + " was delivered after its delete was confirmed");
        }
        if (number > highest.getOrDefault(group, -1) + 1) {
            violations.add(body + " has overtaken another message");
        }
        highest.merge(group, number, Math::max);
    }

    private void checkId(String body, String id) {
        if (!ids.computeIfAbsent(body, _ -> id).equals(id)) {
            violations.add(body + " was stored twice");
        }
    }

    /** Makes the call on one node after another until it succeeds. An error that blames the client ends the test. */
    private <T> T repeated(Function<SqsUser, T> call) {
        while (true) {
            try {
                return call.apply(users.get(turn.getAndIncrement() % users.size()));
            } catch (SdkException | UncheckedIOException e) {
                if (Thread.currentThread().isInterrupted()
                        || (e instanceof SqsException rejection && rejection.statusCode() < 500)) {
                    throw e;
                }
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }
    }
}
