/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.message.convert.PagedPull;
import io.quorummq.core.artemis.queue.gate.MessageTransit;
import io.quorummq.core.artemis.queue.trace.TraceClientContext;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.queue.BrokerClosedException;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.HandleStatus;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single Artemis consumer that all waiting CMQ receive requests of a queue share. It is attached to the queue only
 * while a request is waiting, because a permanent consumer would claim JMS message groups and exclusive queues and
 * count against consumer limits. A waiting request does not occupy a thread. The state is guarded by the queue's
 * monitor, since the queue holds that monitor when it calls {@link #handle}.
 */
public final class LongPollConsumer implements Consumer {
    private static final Logger LOG = LoggerFactory.getLogger(LongPollConsumer.class);

    /** How long a request with a wait time of zero still waits for messages that must first be read from a page. */
    private static final Duration PAGE_READ_WAIT = Duration.ofMillis(800);

    private final GateQueue queue;
    private final ActiveMQServer server;
    private final LeasedDeliveries deliveries;
    private final ConversionSizeLimit sizes;
    private final ImplicitGroupOrder groupOrder;
    private final Set<PendingReceive<?>> waiting = new LinkedHashSet<>();
    private final List<Served> served = new ArrayList<>();
    /** All requests that have not been completed yet, in any state. */
    private final Set<PendingReceive<?>> open = ConcurrentHashMap.newKeySet();

    private boolean attached;
    private int answering;
    private boolean closing;
    private boolean closed;
    private volatile boolean engineCloses;

    LongPollConsumer(GateQueue queue, ActiveMQServer server, ConversionSizeLimit sizes) {
        this.sizes = sizes;
        this.deliveries = new LeasedDeliveries(queue, server);
        this.queue = queue;
        this.server = server;
        this.groupOrder = new ImplicitGroupOrder(queue, server.getScheduledPool());
    }

    ImplicitGroupOrder groupOrder() {
        return groupOrder;
    }

    /** Receives messages and converts them with the given reader; see {@link io.quorummq.core.queue.Broker#receive}. */
    public <D> CompletableFuture<List<D>> receive(
            int max, Duration wait, Duration visibility, ReceivedMessageReader<D> reading) {
        var request = new PendingReceive<>(max, visibility, reading, TraceClientContext.later());
        synchronized (queue) {
            if (closed) {
                request.completeEmpty(engineCloses);
                return request.result();
            }
            try {
                attach();
            } catch (Exception e) {
                return CompletableFuture.failedFuture(
                        CmqError.INTERNAL_ERROR.because("queueName", queue.getName(), "a queue that admits consumers"));
            }
            waiting.add(request);
        }
        open.add(request);
        BackgroundTasks.whenDone(request.result(), (deliveries, failure) -> withdraw(request));
        if (wait.isZero()) {
            pollOnce(request);
        } else {
            endAfter(request, wait);
            queue.deliverAsync();
        }
        return request.result();
    }

    private void pollOnce(PendingReceive<?> request) {
        queue.deliverAsync();
        queue.getExecutor().execute(() -> endUnlessPagesHoldMore(request));
    }

    private void endUnlessPagesHoldMore(PendingReceive<?> request) {
        synchronized (queue) {
            if (!isWaiting(request)) {
                return; // The request is being completed, and will poll again if there is no message to return.
            }
        }
        if (queue.activeCount() > queue.groups().heldBackCount() && !queue.isPaused()) {
            request.scheduleTimeout(PAGE_READ_WAIT, server.getScheduledPool(), () -> endAfterPageReads(request));
        } else {
            endAfterPageReads(request);
        }
    }

    /** Waits for the reads themselves, which can take longer than any fixed time. */
    private void endAfterPageReads(PendingReceive<?> request) {
        if (PagedPull.appliesTo(queue)) {
            // More memory is of no use while the messages that have been read cannot be delivered.
            readPages(request, new PagedPull(queue, queue.groups().heldBackCount() == 0 && !queue.isPaused()));
        } else {
            end(request);
        }
    }

    private void readPages(PendingReceive<?> request, PagedPull pull) {
        pull.runRound(() -> {
            if (request.isCompleted() || !pull.retryIfMore(() -> readPages(request, pull))) {
                end(request);
            }
        });
    }

    private void end(PendingReceive<?> request) {
        synchronized (queue) {
            if (!isWaiting(request)) {
                // The request is being completed. If there is no message to return, it must not wait again.
                request.markOverdue();
                return;
            }
            waiting.remove(request);
            detachIfIdle();
        }
        request.completeEmpty(engineCloses);
    }

    private void endAfter(PendingReceive<?> request, Duration wait) {
        request.scheduleTimeout(wait, server.getScheduledPool(), () -> end(request));
    }

    private boolean isWaiting(PendingReceive<?> request) {
        return waiting.contains(request) && request.taken().isEmpty();
    }

    private void withdraw(PendingReceive<?> request) {
        open.remove(request);
        request.stopTimer();
        synchronized (queue) {
            if (waiting.remove(request)) {
                detachIfIdle();
            }
        }
    }

    private void attach() throws Exception {
        if (!attached) {
            UnusedQueuePurge.install(queue);
            queue.addConsumer(this);
            attached = true;
            groupOrder.setReceiving(true);
        }
    }

    private void detachIfIdle() {
        if (attached && waiting.isEmpty() && served.isEmpty() && answering == 0) {
            queue.removeConsumer(this);
            attached = false;
            groupOrder.setReceiving(false);
        }
    }

    /**
     * Fails all pending requests. Called after the engine has stopped, along with the threads that would complete them.
     */
    public void abort() {
        open.forEach(request -> request.result()
                .completeExceptionally(new IllegalStateException(
                        "the engine stopped before the receive request on queue " + queue.getName() + " completed")));
    }

    /** Completes every waiting request with no messages, as if its wait time were over. */
    public void endWaitingRequests() {
        List<PendingReceive<?>> ended;
        synchronized (queue) {
            ended = List.copyOf(waiting);
        }
        ended.forEach(this::end);
    }

    /** Completes every waiting request with no messages, because the queue is being deleted. */
    void close() {
        close(false);
    }

    /**
     * Fails every waiting request with {@link BrokerClosedException}, so that it can continue waiting on the node that
     * serves the queue next.
     */
    public void closeForShutdown() {
        close(true);
    }

    private void close(boolean withEngine) {
        synchronized (queue) {
            engineCloses = engineCloses || withEngine;
            closed = true;
        }
        endWaitingRequests();
    }

    // --- Callbacks from the queue ---

    @Override
    public HandleStatus handle(MessageReference ref) {
        var next = nextWaiting();
        if (next == null || !next.reading().isReady(next.taken().size())) {
            return HandleStatus.BUSY;
        }
        if (next.reading().needsOrderedGroups() && queue.groups().ignoresGroupOf(ref)) {
            groupOrder.begin();
            return HandleStatus.BUSY;
        }
        var status = offer(next, ref);
        if (status != HandleStatus.HANDLED) {
            return status;
        }
        if (next.taken().size() == 1) {
            served.add(new Served(next, queue.transit().start()));
        }

        if (!closing) {
            closing = true;
            // Runs after the current delivery loop, so that a batch includes all messages that the loop delivers.
            queue.getExecutor().execute(this::respondToServed);
        }
        return HandleStatus.HANDLED;
    }

    /** Adds the message to the request if it may have it. A request that can take no more stops waiting. */
    private HandleStatus offer(PendingReceive<?> request, MessageReference ref) {
        // A worker that crashes on one message lets the leases of its whole batch expire.
        var isAlone = request.reading().limitsAttempts() && queue.retries().isLastRetry(ref);
        if (isAlone && !request.taken().isEmpty()) {
            return HandleStatus.BUSY;
        }
        try {
            if (!request.reading().canRead(ref, sizes)) {
                return HandleStatus.NO_MATCH;
            }
            var message = ref.getMessage();
            request.take(ref, Math.max(ConversionSizeLimit.of(message), message.getEncodeSize()));
        } catch (Throwable e) {
            // Artemis would remove this consumer. Reading fails again under the lease, where it is logged and counted.
            request.take(ref, 0);
        }
        if (isAlone || request.isFull(sizes)) {
            waiting.remove(request);
        }
        return HandleStatus.HANDLED;
    }

    /** Fills a request with the messages that follow its own in their groups. An expired one is left to the delivery loop. */
    private void addRestOfGroups(PendingReceive<?> request) {
        Predicate<MessageReference> accepts = ref -> waiting.contains(request)
                && request.reading().isReady(request.taken().size())
                && !ref.getMessage().isExpired()
                && offer(request, ref) == HandleStatus.HANDLED;
        try {
            for (var first : List.copyOf(request.taken())) {
                var hasMore = true;
                while (hasMore) {
                    hasMore = queue.takeNextInGroup(first, accepts);
                }
            }
        } catch (RuntimeException e) {
            LOG.debug("Failed to read the next message of a group in queue {}", queue.getName(), e);
        }
    }

    private @Nullable PendingReceive<?> nextWaiting() {
        for (Iterator<PendingReceive<?>> requests = waiting.iterator(); requests.hasNext(); ) {
            var request = requests.next();
            if (!request.isCompleted()) {
                return request;
            }
            requests.remove();
        }
        return null;
    }

    /** Does nothing, because the message is leased and returned together with its batch. */
    @Override
    public void proceedDeliver(MessageReference ref) {}

    private void respondToServed() {
        List<Served> answers;
        synchronized (queue) {
            answers = List.copyOf(served);
            served.clear();
            closing = false;
            answering += answers.size();
            if (queue.rules().isOn(QueueAttribute.GROUP_BATCHES)) {
                answers.forEach(answer -> addRestOfGroups(answer.request()));
            }
            answers.forEach(answer -> waiting.remove(answer.request()));
            answers.forEach(answer -> answer.request().taken().forEach(this::resetGroup));
        }
        for (var answer : answers) {
            try (var move = answer.move()) {
                respond(answer.request(), move);
            } catch (Throwable e) {
                fail(answer.request(), e);
            }
        }
        synchronized (queue) {
            answering -= answers.size();
            detachIfIdle();
        }
        queue.deliverAsync();
    }

    private void resetGroup(MessageReference ref) {
        try {
            var group = ref.getMessage().getGroupID();
            if (group != null) {
                queue.resetGroup(group);
            }
        } catch (Throwable e) {
            LOG.debug("Failed to read the group of a message in queue {}", queue.getName(), e);
        }
    }

    private void respond(PendingReceive<?> request, MessageTransit.Move move) {
        var fresh = new ArrayList<MessageReference>();
        for (var ref : request.taken()) {
            if (!queue.evictor().tryEvict(ref)) {
                fresh.add(ref);
            }
        }
        request.taken().clear();
        if (request.isCompleted()) {
            queue.addSorted(fresh, true);
        } else if (fresh.isEmpty() || !deliveries.leaseAndRespond(request, fresh, move)) {
            move.close();
            waitAgain(request);
        }
    }

    private void waitAgain(PendingReceive<?> request) {
        boolean waits;
        synchronized (queue) {
            waits = !request.isOverdue() && !closed;
            if (waits) {
                waiting.add(request);
            }
        }
        if (!waits) {
            request.completeEmpty(engineCloses);
        } else if (request.isCompleted()) {
            withdraw(request);
        } else if (!request.hasTimer()) {
            pollOnce(request);
        }
    }

    private void fail(PendingReceive<?> request, Throwable e) {
        LOG.error(
                "Queue {}: failed to complete a receive request. The request fails, and the client can retry it.",
                queue.getName(),
                e);
        request.result().completeExceptionally(e);
    }

    @Override
    public boolean supportsDirectDelivery() {
        return false;
    }

    @Override
    public @Nullable Filter getFilter() {
        return null;
    }

    @Override
    public List<MessageReference> getDeliveringMessages() {
        return List.of();
    }

    @Override
    public String debug() {
        return toManagementString();
    }

    @Override
    public String toManagementString() {
        return "CMQ receives of queue " + queue.getName();
    }

    @Override
    public void disconnect() {
        close();
    }

    @Override
    public void failed(Throwable failure) {
        LOG.error(
                "Queue {}: delivery to CMQ receivers failed. All waiting receive requests will fail.",
                queue.getName(),
                failure);
        List<PendingReceive<?>> failed;
        synchronized (queue) {
            failed = List.copyOf(waiting);
        }
        failed.forEach(request -> request.result().completeExceptionally(failure));
    }

    @Override
    public long sequentialID() {
        return queue.getID();
    }

    /** A request that has been given messages, which have left the queue and are not leased yet. */
    private record Served(PendingReceive<?> request, MessageTransit.Move move) {}
}
