/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.InternalBranch;
import io.quorummq.core.artemis.message.convert.UnconvertibleMessageHandler;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the clients of one other shard, for as long as its link lasts. */
final class OwnerLink implements Link.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerLink.class);
    private static final int BATCH_DELIVERIES_MAX = 1_000;
    private static final Duration DRAIN_POLL_PERIOD = Duration.ofMillis(5);

    /** A client that settles its messages this soon after the start of a drain keeps its connection. */
    private static final Duration SETTLING_TIME = Duration.ofMillis(100);

    private final RemoteContext context;
    private final Branches branches;
    private final OwnerQueries queries;
    private final UnconvertibleMessageHandler unconvertible;
    private final Executor executor;
    private final Link link;
    private final Map<Long, OwnerSession> clients = new HashMap<>();
    private final Map<Long, OwnerConsumer> consumers = new HashMap<>();

    /** The deliveries of each branch that was prepared over this link and has not ended. */
    private final Map<Long, List<Taken>> prepared = new ConcurrentHashMap<>();

    /** The consecutive commits in one phase of the current packet, which share a transaction, and their deliveries. */
    private final List<Frame.Acknowledge> batch = new ArrayList<>();

    private final List<Taken> batched = new ArrayList<>();

    private final AtomicInteger unanswered = new AtomicInteger();

    /** The clients that are being disconnected because this engine stops. */
    private final Set<OwnerSession> dismissed = new HashSet<>();

    private record Taken(Frame.DeliveryId id, OwnerConsumer consumer, MessageReference ref) {}

    /**
     * Accepts a link.
     *
     * @param executor the executor of all links from that shard, so that the consumers of the previous one are closed first
     */
    OwnerLink(
            RemoteContext context,
            Packet open,
            Executor executor,
            Branches branches,
            OwnerQueries queries,
            UnconvertibleMessageHandler unconvertible) {
        this.context = context;
        this.branches = branches;
        this.queries = queries;
        this.unconvertible = unconvertible;
        this.executor = executor;
        this.link = new Link(context, open.source(), open.id(), true, executor, this);
    }

    Link link() {
        return link;
    }

    Executor executor() {
        return executor;
    }

    /**
     * Completes when the clients that have unsettled messages are gone and all commits are answered. The loss of the link
     * would disconnect those clients too, but in the middle of their requests.
     */
    CompletableFuture<Void> drain() {
        var drained = new CompletableFuture<Void>();
        var begun = System.nanoTime();
        context.execute(executor, () -> checkDrain(begun, drained));
        return drained;
    }

    private void checkDrain(long begun, CompletableFuture<Void> drained) {
        var holders = consumers.values().stream()
                .filter(OwnerConsumer::hasUnsettled)
                .map(OwnerConsumer::client)
                .filter(client -> !client.isClientGone())
                .toList();
        if (link.isClosed() || (holders.isEmpty() && unanswered.get() == 0 && link.isFlushed())) {
            drained.complete(null);
            return;
        }
        if (Poller.SYSTEM.since(begun).compareTo(SETTLING_TIME) >= 0) {
            for (var client : holders) {
                if (dismissed.add(client)) {
                    client.connection()
                            .disconnectClient("shard " + context.shard() + " of one of its queues is stopping");
                }
            }
        }
        context.after(DRAIN_POLL_PERIOD, () -> context.execute(executor, () -> checkDrain(begun, drained)));
    }

    @Override
    public void onFrame(Frame frame) throws Exception {
        if (frame instanceof Frame.Acknowledge acknowledge && acknowledge.transaction() == 0) {
            addToBatch(acknowledge);
            return;
        }
        commitBatch();
        switch (frame) {
            case Frame.Acknowledge acknowledge ->
                respond(acknowledge.call(), context.write(() -> prepare(acknowledge)));
            case Frame.Credit credit -> withConsumer(credit.consumer(), consumer -> consumer.credit(credit));
            case Frame.Recall recall ->
                withConsumer(recall.consumer(), consumer -> consumer.recall(recall.lastDelivery()));
            case Frame.Release release ->
                logFailure(context.write(() -> withConsumer(release.consumer(), consumer -> {
                    // The stop returns these messages without counting a delivery attempt.
                    if (!dismissed.contains(consumer.client())) {
                        consumer.release(release, unconvertible);
                    }
                })));
            case Frame.Flush flush -> {
                var consumer = consumers.get(flush.consumer());
                respond(flush.call(), consumer == null ? CompletableFuture.completedFuture(null) : consumer.flush());
            }
            case Frame.Detach detach ->
                respond(detach.call(), context.write(() -> withConsumer(detach.consumer(), OwnerConsumer::detach)));
            case Frame.Unprepare unprepare -> unprepare(unprepare.transaction());
            default -> onClientFrame(frame);
        }
    }

    @Override
    public void onPacketEnd() {
        commitBatch();
    }

    private void onClientFrame(Frame frame) {
        switch (frame) {
            case Frame.Open open -> {
                // A client that has reconnected during a drain must wait for the next leader.
                if (!context.isDraining()) {
                    clients.put(open.client(), new OwnerSession(context, link, open));
                }
            }
            case Frame.Close close ->
                Optional.ofNullable(clients.remove(close.client())).ifPresent(OwnerSession::close);
            case Frame.Request query when query.client() == Frame.NO_CLIENT -> context.execute(() -> answer(query));
            case Frame.Request request ->
                serve(
                        request.call(),
                        request.client(),
                        client -> client.execute(request.operation(), request.arguments()));
            case Frame.Send send ->
                serve(send.call(), send.client(), client -> {
                    client.send(send);
                    return List.of();
                });
            case Frame.Attach attach -> serve(attach.call(), attach.client(), client -> attach(client, attach));
            default ->
                throw new IllegalArgumentException(
                        "unexpected frame " + frame.getClass().getSimpleName());
        }
    }

    private void answer(Frame.Request query) {
        try {
            link.send(response(query.call(), queries.answer(link.peer(), query.operation(), query.arguments()), null));
        } catch (Exception e) {
            link.send(response(query.call(), List.of(), e));
        }
    }

    private List<String> attach(OwnerRequests client, Frame.Attach attach) throws Exception {
        client.prepare(attach);
        var consumer = client.client().attach(attach);
        executor.execute(() -> {
            consumers.put(attach.consumer(), consumer);
            if (link.isClosed()) {
                onClosed();
            }
        });
        return List.of(consumer.real().getQueue().getQueueConfiguration().toJSON());
    }

    /** Runs work on the client's executor, and responds when its writes are durable. */
    private void serve(long call, long number, ClientWork work) {
        var client = clients.get(number);
        if (client == null) {
            var reason = context.isDraining()
                    ? ShardUnavailableException.of(context.shard())
                    : new ActiveMQIllegalStateException("the connection is closed");
            respond(call, CompletableFuture.failedFuture(reason));
            return;
        }
        client.executor().execute(() -> {
            var values = new ArrayList<String>();
            BackgroundTasks.whenDone(
                    context.write(() -> values.addAll(work.run(new OwnerRequests(context, client)))),
                    (done, failure) -> link.send(response(call, values, failure)));
        });
    }

    private void respond(long call, CompletableFuture<Void> work) {
        unanswered.incrementAndGet();
        BackgroundTasks.whenDone(work, (done, failure) -> {
            link.send(response(call, List.of(), failure));
            unanswered.decrementAndGet();
        });
    }

    private Frame response(long call, List<String> values, @Nullable Throwable failure) {
        if (failure == null) {
            return new Frame.Response(call, Frame.Response.SUCCESS, values);
        }
        var cause = FutureFailure.cause(failure);
        LOG.debug("A request of shard {} failed", link.peer(), cause);
        var type = cause instanceof ActiveMQException known ? known.getType() : ActiveMQExceptionType.INTERNAL_ERROR;
        // A failed write means that this engine is about to stop.
        var isUnavailable = context.isStopping()
                || cause instanceof StorageOperation.StorageFailureException
                || type == ActiveMQExceptionType.IO_ERROR;
        return new Frame.Response(
                call,
                (isUnavailable ? ActiveMQExceptionType.NOT_CONNECTED : type).getCode(),
                List.of(Objects.requireNonNullElse(cause.getMessage(), cause.toString())));
    }

    private void withConsumer(long number, ConsumerWork work) throws Exception {
        var consumer = consumers.get(number);
        if (consumer != null) {
            work.run(consumer);
            if (consumer.isFinished()) {
                consumers.remove(number);
            }
        }
    }

    private void addToBatch(Frame.Acknowledge request) {
        if (batched.size() + request.deliveries().size() > BATCH_DELIVERIES_MAX) {
            commitBatch();
        }
        try {
            batched.addAll(take(request));
            batch.add(request);
        } catch (Exception e) {
            respond(request.call(), CompletableFuture.failedFuture(e));
        }
    }

    private void commitBatch() {
        if (batch.isEmpty()) {
            return;
        }
        var isAsync = batch.stream().allMatch(Frame.Acknowledge::isAsync);
        var committed = context.write(() -> {
            var tx = new TransactionImpl(context.server().getStorageManager()).setAsync(isAsync);
            acknowledge(batched, tx, tx::commit);
        });
        batch.forEach(request -> respond(request.call(), committed));
        batch.clear();
        batched.clear();
    }

    private void prepare(Frame.Acknowledge request) throws Exception {
        var taken = take(request);
        var number = request.transaction();
        var tx = branches.begin(new InternalBranch(link.peer(), number), () -> prepared.remove(number));
        acknowledge(taken, tx, () -> {
            prepared.put(number, taken);
            tx.prepare();
        });
    }

    /** Removes all of a request's deliveries from their consumers, or none. */
    private List<Taken> take(Frame.Acknowledge request) throws Exception {
        var taken = new ArrayList<Taken>(request.deliveries().size());
        for (var id : request.deliveries()) {
            withConsumer(
                    id.consumer(),
                    consumer -> consumer.take(id.delivery()).ifPresent(ref -> taken.add(new Taken(id, consumer, ref))));
        }
        if (taken.size() < request.deliveries().size()) {
            restore(taken);
            throw new ActiveMQIllegalStateException(
                    "shard " + context.shard() + " has already returned a message of the transaction to its queue");
        }
        return taken;
    }

    private static void acknowledge(List<Taken> taken, Transaction tx, RemoteContext.Writes end) throws Exception {
        try {
            for (var one : taken) {
                one.ref().acknowledge(tx, one.consumer().real());
            }
            end.run();
        } catch (Exception e) {
            tx.tryRollback();
            throw e;
        }
    }

    /** Rolls back a branch without releasing its messages, because an OpenWire or AMQP client redelivers them by itself. */
    private void unprepare(long transaction) {
        var taken = prepared.remove(transaction);
        if (taken != null && branches.rollBackKeepingMessages(new InternalBranch(link.peer(), transaction))) {
            restore(taken);
        }
    }

    private void restore(List<Taken> taken) {
        for (var i = taken.size() - 1; i >= 0; i--) {
            var one = taken.get(i);
            one.consumer().restore(one.id().delivery(), one.ref());
            consumers.put(one.id().consumer(), one.consumer());
        }
    }

    /** Returns all messages that are not in a prepared branch to their queues. A stopping engine does that by itself. */
    @Override
    public void onClosed() {
        if (context.isStopping()) {
            return;
        }
        for (var consumer : consumers.values()) {
            logFailure(context.write(consumer::onLinkLost));
        }
        consumers.clear();
        clients.values().forEach(OwnerSession::close);
        clients.clear();
    }

    private void logFailure(CompletableFuture<Void> work) {
        BackgroundTasks.whenDone(work, (done, failure) -> {
            if (failure != null && !context.isStopping()) {
                LOG.warn(
                        "Failed to release the messages of a client of shard {}; they may stay unavailable until the next failover: {}",
                        link.peer(),
                        failure.toString());
            }
        });
    }

    private interface ClientWork {
        List<String> run(OwnerRequests client) throws Exception;
    }

    private interface ConsumerWork {
        void run(OwnerConsumer consumer) throws Exception;
    }
}
