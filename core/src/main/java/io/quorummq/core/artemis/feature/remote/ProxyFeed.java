/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.limit.Backlog;
import io.quorummq.core.artemis.message.convert.FailureReport;
import io.quorummq.core.artemis.message.convert.RedeliveredFlag;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.artemis.message.output.ConnectionOutput;
import io.quorummq.core.artemis.queue.consumer.ConsumerRejections;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Futures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.server.HandleStatus;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the messages of a queue's owners to one consumer, and its credit and outcomes back to them. A wildcard subscription has
 * several owners. All state is confined to the executor of the proxy queue.
 */
final class ProxyFeed {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyFeed.class);

    /** The most that is on its way to one consumer, whatever its credit. */
    private static final ClientCredit WINDOW = new ClientCredit(1_000, 1 << 20);

    private static final ClientCredit ONE_MESSAGE = new ClientCredit(1, 1);

    /** How long messages wait here for a client that takes none. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);

    private final RemoteContext context;
    private final RemoteClient client;
    private final TransitMemory memory;
    private final ConsumerRequest request;
    private final ProxyQueue queue;
    private final Attachments attachments;
    private final ArrayDeque<ProxyReference> waiting = new ArrayDeque<>();
    private final AtomicBoolean isPrompted = new AtomicBoolean();
    private final ReadyListener whenWritable = this::prompt;
    private long waitingBytes;

    private boolean isWatched;
    private boolean isStalled;
    private boolean hasReportedEnd;
    private boolean isDeleted;
    private @Nullable RemoteConsumer consumer;

    ProxyFeed(RemoteClient client, ConsumerRequest request, ProxyQueue queue) {
        this.context = client.context();
        this.client = client;
        this.memory = client.shared().memory();
        this.request = request;
        this.queue = queue;
        this.attachments = new Attachments(client, request, queue, this);
    }

    Attachments attachments() {
        return attachments;
    }

    RemoteClient client() {
        return client;
    }

    boolean isBrowser() {
        return request.isBrowser();
    }

    void execute(Runnable task) {
        context.execute(queue.getExecutor(), task);
    }

    void start(RemoteConsumer created) {
        execute(() -> {
            consumer = created;
            if (isDeleted) {
                reportDeletion();
            }
            // A prompt that was pending has absorbed the later ones, and has run without a consumer.
            pump(false);
        });
    }

    /** Delivers the waiting messages and updates the owners' credit soon. */
    void prompt() {
        if (!isPrompted.getAndSet(true)) {
            execute(() -> {
                isPrompted.set(false);
                pump(false);
            });
        }
    }

    private void pump(boolean grantsExactly) {
        var target = consumer;
        if (target == null || attachments.isClosed()) {
            return;
        }
        try {
            deliverWaiting(target);
            // The parts of a wildcard each have the whole credit, so a surplus is normal.
            if (!waiting.isEmpty() && attachments.all().size() == 1 && target.wantsNothing()) {
                recall();
            }
            grant(target, grantsExactly);
            watchWaiting();
            if (isBrowser() && waiting.isEmpty() && attachments.areAtEnd() && !hasReportedEnd) {
                hasReportedEnd = true;
                target.getCallback().browserFinished(target);
            }
        } catch (Exception e) {
            LOG.warn("Failed to deliver a message of queue {} from another shard", queue.getName(), e);
            client.disconnect("a delivery from queue " + queue.getName() + " has failed");
        }
    }

    private void deliverWaiting(RemoteConsumer target) throws Exception {
        var delivered = new ArrayList<ProxyReference>(waiting.size());
        while (!waiting.isEmpty() && target.handle(waiting.getFirst()) == HandleStatus.HANDLED) {
            var ref = waiting.removeFirst();
            waitingBytes -= ref.bytes();
            ref.source().onHandedOver(ref.id().delivery());
            ref.setInDelivery(true);
            delivered.add(ref);
            var failure = target.deliver(ref);
            if (failure.isPresent() && target.removeReferenceByID(ref.getMessageID()) != null) {
                target.metricsAcknowledge(ref, null);
                if (StoredBody.isReadFailure(failure.get())) {
                    // Only this shard's copy is unreadable, so the owner must not dead-letter the message.
                    ref.decrementDeliveryCount();
                    release(List.of(ref.withOutcome(Frame.Outcome.RETURN)));
                    client.disconnect("a message of queue " + queue.getName() + " could not be read from the disk");
                    break;
                }
                send(List.of(ref.withOutcome(Frame.Outcome.UNCONVERTIBLE)));
            }
        }
        if (!delivered.isEmpty()) {
            target.afterWrites(() -> onWritten(delivered));
        }
    }

    private void onWritten(List<ProxyReference> refs) {
        refs.forEach(ref -> ref.onWritten(memory));
        if (isBrowser()) {
            execute(() -> refs.forEach(this::settle));
        }
    }

    /** While the memory is used up, a consumer gets one message at a time. */
    private void grant(RemoteConsumer target, boolean isExact) {
        isStalled = isStalled && !isWritable(target);
        var wanted = isStalled
                ? ClientCredit.NONE
                : target.credit().minus(waiting.size(), waitingBytes, memory.isFull() ? ONE_MESSAGE : WINDOW);
        attachments.all().forEach(attachment -> attachment.grant(wanted, isExact));
    }

    /** Checks what a delivery checks. A suspended AMQP connection is unwritable although its output has room. */
    private boolean isWritable(RemoteConsumer target) {
        var transport = client.connection().getTransportConnection();
        var output = ConnectionOutput.of(transport);
        return (output == null || output.admits(target, 0, whenWritable)) && transport.isWritable(whenWritable);
    }

    /** Takes the messages from a client that has stopped reading, so that their memory serves the other consumers. */
    private void watchWaiting() {
        var first = waiting.peekFirst();
        if (first == null || isWatched) {
            return;
        }
        isWatched = true;
        context.after(
                WAIT_MAX,
                () -> execute(() -> {
                    isWatched = false;
                    if (first.equals(waiting.peekFirst())) {
                        isStalled = true;
                        recall();
                    }
                    pump(false);
                }));
    }

    /** Gives back what the client has not got. A browser or a non-destructive queue would not deliver it again. */
    private void recall() {
        if (!isBrowser() && !attachments.isNonDestructive()) {
            attachments.all().forEach(Attachment::recall);
            discardWaiting();
        }
    }

    /** Asks the owners for the backlog of the real queues. */
    CompletableFuture<Backlog> measureBacklog() {
        var total = CompletableFuture.completedFuture(Backlog.NONE);
        if (context.engine().level().allows(FeatureLevel.BACKLOG_QUERY)) {
            var name =
                    List.of(CompositeAddress.extractQueueName(request.queue()).toString());
            for (var part : attachments.all()) {
                total = total.thenCombine(
                        part.owner().query(Frame.Operation.MEASURE_BACKLOG, name),
                        (sum, answer) ->
                                sum.plus(new Backlog(Long.parseLong(answer.get(0)), Long.parseLong(answer.get(1)))));
            }
        }
        return total;
    }

    void discardWaiting() {
        waiting.forEach(ref -> ref.free(memory));
        waiting.clear();
        waitingBytes = 0;
    }

    /** Runs on the link's executor, which confirms a packet only when its large bodies have left the heap. */
    void onDelivery(Attachment source, Frame.Deliver delivery) {
        ProxyReference ref;
        try {
            var message = client.shared().files().decode(source.owner().link(), delivery);
            ref = new ProxyReference(message, queue, source, delivery);
            ref.retain(memory);
        } catch (Exception e) {
            LOG.warn("Failed to receive a message of queue {} from another shard", queue.getName(), e);
            execute(() -> {
                BackgroundTasks.logFailure(attachments.close(), "closing a consumer on another shard");
                client.disconnect("a delivery from queue " + queue.getName() + " has failed");
            });
            return;
        }
        var recalls = delivery.recalls();
        execute(() -> {
            if (attachments.all().contains(source) && source.accept(recalls, ref.bytes())) {
                waiting.add(ref);
                waitingBytes += ref.bytes();
                hasReportedEnd = false;
                prompt();
            } else {
                ref.free(memory);
            }
        });
    }

    void onEndOfQueue(Attachment source, int recalls) {
        execute(() -> {
            source.onEndOfQueue(recalls);
            prompt(); // From outside this task, a prompt that is already pending would absorb it and run first.
        });
    }

    void onLinkLost(Attachment source) {
        execute(() -> attachments.onLinkLost(source));
    }

    void onQueueDeleted(Attachment source) {
        execute(() -> attachments.onQueueDeleted(source));
    }

    /** Tells the client that its consumer has ended together with its queue, as soon as that consumer exists. */
    void reportDeletion() {
        isDeleted = true;
        if (consumer != null && !consumer.isClosed()) {
            consumer.onQueueDeleted();
        }
    }

    void onAcknowledged(ProxyReference ref) {
        execute(() -> settle(ref));
    }

    private boolean settle(ProxyReference ref) {
        var wasOpen = ref.free(memory);
        if (wasOpen) {
            ref.source().onSettled();
        }

        return wasOpen;
    }

    /** Passes on the outcomes. Later messages are recalled first, so that a returned message keeps its place in the order. */
    void release(List<ProxyReference> refs) {
        if (refs.isEmpty()) {
            return;
        }
        execute(() -> {
            if (refs.get(0).outcome() != Frame.Outcome.EXPIRED) {
                recall();
            }
            send(refs);
            prompt();
        });
    }

    private void send(List<ProxyReference> refs) {
        var reportsFailures = context.engine().level().allows(FeatureLevel.RETRY_POLICIES);
        var frames = new LinkedHashMap<Map.Entry<Attachment, Frame.Outcome>, List<Frame.Released>>();
        for (var ref : refs) {
            if (settle(ref)) {
                var isRefused = consumer != null && ConsumerRejections.hasRejected(consumer, ref);
                frames.computeIfAbsent(Map.entry(ref.source(), ref.outcome()), first -> new ArrayList<>())
                        .add(new Frame.Released(
                                ref.id().delivery(),
                                ref.getDeliveryCount(),
                                isRefused,
                                RedeliveredFlag.isSet(ref),
                                reportsFailures ? FailureReport.of(ref) : null));
            }
        }
        frames.forEach((key, released) -> {
            released.sort(Comparator.comparingLong(Frame.Released::delivery));
            key.getKey().owner().link().send(new Frame.Release(key.getKey().number(), key.getValue(), released));
        });
    }

    /** Runs the action when the client's earlier sends have arrived, and the owners have delivered all that the credit allows. */
    void flush(Runnable then) {
        execute(() -> {
            var sent = attachments.all().isEmpty()
                    ? CompletableFuture.<Void>completedFuture(null)
                    : client.earlierSends(queue.getAddress());
            BackgroundTasks.whenDone(sent, (done, never) -> execute(() -> flushOwners(then)));
        });
    }

    private void flushOwners(Runnable then) {
        pump(true);
        var responses = attachments.all().stream()
                .map(attachment -> attachment.owner().call(call -> new Frame.Flush(call, attachment.number())))
                .toList();
        BackgroundTasks.whenDone(
                Futures.allOf(responses),
                (done, lostLink) -> execute(() -> {
                    pump(false);
                    if (consumer != null && !consumer.isClosed()) {
                        then.run();
                    }
                }));
    }

    /** Closes the real consumers, and holds the responses of a session until then. */
    void close(@Nullable OperationContext responses) {
        var detached = new CompletableFuture<Void>();
        execute(() -> BackgroundTasks.whenDone(attachments.close(), (done, never) -> detached.complete(null)));
        client.addDetachment(detached);
        if (responses != null) {
            context.responses().hold(responses, detached);
        }
    }
}
