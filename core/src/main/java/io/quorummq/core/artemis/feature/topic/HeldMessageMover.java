/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.ReceivedMessageReader;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.visibility.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the messages that a subscription has kept while it was held to its target queue, in their order. */
final class HeldMessageMover {
    private static final Logger LOG = LoggerFactory.getLogger(HeldMessageMover.class);
    private static final int BATCH_MESSAGES_MAX = 100;
    private static final Duration LEASE = Duration.ofMinutes(1);

    private static final ReceivedMessageReader<Lease> LEASES = new ReceivedMessageReader<>() {
        @Override
        public boolean canRead(MessageReference ref, ConversionSizeLimit sizes) {
            return true;
        }

        @Override
        public Lease read(MessageReference ref, Lease lease) {
            return lease;
        }
    };

    private final ActiveMQServer server;
    private final SubscriberValidator subscribers;
    private final Set<Long> running = ConcurrentHashMap.newKeySet();
    private final LogLimiter warnings = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);

    HeldMessageMover(ActiveMQServer server, SubscriberValidator subscribers) {
        this.server = server;
        this.subscribers = subscribers;
    }

    /** Moves messages until none is visible, the subscription is held again or its target has no room. */
    void start(GateQueue backlog, QueueForwarder forwarder) {
        if (running.add(backlog.getID())) {
            moveNext(backlog, forwarder);
        }
    }

    private void moveNext(GateQueue backlog, QueueForwarder forwarder) {
        if (forwarder.isHeld() || backlog.isClosed()) {
            running.remove(backlog.getID());
            return;
        }
        var batch = backlog.receiver()
                .receive(BATCH_MESSAGES_MAX, Duration.ZERO, LEASE, LEASES)
                .thenComposeAsync(leases -> move(backlog, leases, forwarder), backlog.getExecutor());
        BackgroundTasks.whenDone(batch, (moved, failure) -> {
            if (moved != null && moved > 0) {
                moveNext(backlog, forwarder);
                return;
            }
            running.remove(backlog.getID());
            if (failure != null && !backlog.isClosed() && warnings.allows()) {
                LOG.warn(
                        "Failed to move held messages of topic {} to queue {}: {}. Will retry every second.",
                        backlog.getAddress(),
                        forwarder.getForwardAddress(),
                        FutureFailure.cause(failure).toString());
            }
        });
    }

    /** Runs on the backlog's executor. Each message has its own transaction, so that a nearly full target gets some. */
    private CompletionStage<Integer> move(GateQueue backlog, List<Lease> leases, QueueForwarder forwarder) {
        var transit = backlog.transit().start();
        var refs = new ArrayList<MessageReference>();
        var moved = 0;
        try (transit;
                var operation = new StorageOperation(server)) {
            leases.forEach(lease -> backlog.leases().take(lease.handle()).ifPresent(refs::add));
            try {
                for (; moved < refs.size(); moved++) {
                    move(backlog, refs.get(moved), forwarder);
                }
            } finally {
                release(backlog, refs.subList(moved, refs.size()));
            }
            // By the time that the batch is durable, a busy topic has added new messages.
            if (backlog.activeCount() == 0 && backlog.table().leased() == 0) {
                forwarder.onBacklogMoved();
            }
            return operation.whenDurable(moved);
        } catch (Exception e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    private void move(GateQueue backlog, MessageReference ref, QueueForwarder forwarder) throws Exception {
        subscribers.requireCapacity(forwarder, List.of(ref.getMessage()));
        var tx = new TransactionImpl(server.getStorageManager());
        try {
            forwarder.forward(ref.getMessage(), tx);
        } catch (Exception e) {
            tx.rollback();
            throw e;
        }
        RemovalReasons.state(ref, MessageEnd.MOVED);
        backlog.acknowledge(tx, ref, AckReason.NORMAL, null, false);
        tx.commit();
    }

    private static void release(GateQueue backlog, List<MessageReference> refs) throws Exception {
        try {
            for (var ref : refs) {
                ref.decrementDeliveryCount();
                backlog.leases().remember(ref, 0);
            }
        } finally {
            backlog.addSorted(refs, true);
        }
    }
}
