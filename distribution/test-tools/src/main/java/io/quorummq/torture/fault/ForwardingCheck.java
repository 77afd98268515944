/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Checks that forwarding between shards loses, duplicates and reorders nothing. The history of the load excuses
 * duplicates and one step back in the order around a fault, which is when a forwarder would cause them. This check
 * excuses neither: its producer never repeats a send, and its queues are consumed only between faults.
 */
public final class ForwardingCheck implements AutoCloseable {
    private static final String SUFFIX = "-sequence";
    private static final int BATCH = 16;
    private static final Duration ARRIVAL_MAX = Duration.ofMinutes(2);

    private final Credential login;
    private final List<ReceivedSequence> sequences;
    private final SequenceProducer producer;

    /** Creates a check with one queue for each prefix, which therefore moves when that prefix is split off. */
    ForwardingCheck(LocalCluster cluster, Credential login, List<String> prefixes) {
        var queues = prefixes.stream().map(prefix -> prefix + SUFFIX).toList();
        this.login = login;
        this.sequences = queues.stream().map(ReceivedSequence::new).toList();
        this.producer = new SequenceProducer(cluster, login, queues);
    }

    /** Creates the queues and starts the producer. */
    public void start(FaultContext context) throws Exception {
        try (var admin = new QueueAdmin(context, login)) {
            for (var sequence : sequences) {
                admin.perform("create " + sequence.queue(), cmq -> cmq.createQueue(sequence.queue(), Map.of()));
            }
        }
        producer.start();
    }

    /** Waits until the producer has had another transaction confirmed, unless it has been stopped. */
    void awaitService(FaultContext context) throws Exception {
        var before = producer.confirmed().length();
        FaultWaits.until(
                context,
                FaultWaits.RECOVERY_MAX,
                () -> "a producer on the home shard of tenant %s could not send for %d s; last failure: %s"
                        .formatted(login.tenant(), FaultWaits.RECOVERY_MAX.toSeconds(), producer.lastFailure()),
                () -> producer.isClosed() || producer.confirmed().length() > before);
    }

    /** Fails unless all messages confirmed so far arrive once and in order. The cluster must be healthy. */
    public void verify(FaultContext context) throws Exception {
        awaitService(context);
        var due = producer.confirmed();
        try (var admin = new QueueAdmin(context, login)) {
            for (var sequence : sequences) {
                if (!FaultWaits.holdsWithin(context, ARRIVAL_MAX, () -> {
                    var isEmpty = false;
                    while (!isEmpty) {
                        isEmpty = consumeBatch(admin, sequence) < BATCH;
                    }
                    return sequence.missing(due).isEmpty();
                })) {
                    var missing = sequence.missing(due);
                    throw new FaultFailure("after %d s queue %s lacks %d confirmed messages, beginning with %d"
                            .formatted(
                                    ARRIVAL_MAX.toSeconds(),
                                    sequence.queue(),
                                    missing.cardinality(),
                                    missing.nextSetBit(0)));
                }
                if (sequence.checked() == 0) {
                    throw new FaultFailure("queue " + sequence.queue() + " has delivered only redelivered messages");
                }
            }
        }
    }

    private int consumeBatch(QueueAdmin admin, ReceivedSequence sequence) throws Exception {
        var queue = sequence.queue();
        var messages = admin.callWithRetry(
                "receive from " + queue, cmq -> cmq.batchReceiveMessage(queue, BATCH, Duration.ZERO));
        var confirmed = producer.confirmed();
        for (var message : messages) {
            var number = Integer.parseInt(message.body());
            if (message.dequeueCount() == 1) {
                sequence.delivered(number, confirmed.get(number));
            } else {
                sequence.redelivered(number);
            }
        }
        if (!messages.isEmpty()) {
            var handles = messages.stream().map(ReceivedMessage::receiptHandle).toList();
            admin.callWithRetry("delete from " + queue, cmq -> cmq.batchDeleteMessage(queue, handles));
        }
        return messages.size();
    }

    /** Returns a line for the report at the end of the run. */
    public String summary() {
        return "%d numbered messages of tenant %s arrived once and in order"
                .formatted(
                        sequences.stream().mapToInt(ReceivedSequence::checked).sum(), login.tenant());
    }

    /** Stops the producer. {@link #verify} can still be called. */
    @Override
    public void close() {
        producer.close();
    }
}
