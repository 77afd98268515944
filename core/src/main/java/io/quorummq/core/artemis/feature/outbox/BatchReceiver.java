/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.CmqException;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.limit.LimitExceededException;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.tenant.TenantAdmissions;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.tenant.MisroutedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQDuplicateIdException;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the batches that other shards forward to this one, each at most once. It remembers the last batch from each
 * shard for each address, until that shard reports a floor above it. The floor then takes the place of the forgotten
 * batches, so that a request of a former leader is ignored however late it arrives. Not thread-safe.
 */
final class BatchReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(BatchReceiver.class);

    /** The address under which a shard's floor is stored. */
    private static final String FLOOR = "";

    private static final int OBSTACLE_LENGTH_MAX = 300;

    /** The retries of a failing message, which take a few seconds, before it becomes a dead letter. */
    private static final int FAILURES_MAX = 10;

    private final ActiveMQServer server;
    private final TenantResolver owners;
    private final TenantAdmissions admissions;
    private final BatchDelivery.Factory deliveries;
    private final PositionJournal journal;
    private final Map<Long, SourceShard> sources = new HashMap<>();

    BatchReceiver(ActiveMQServer server, TenantEngine tenants, BatchDelivery.Factory deliveries) {
        this.server = server;
        this.owners = tenants.owners();
        this.admissions = tenants.admissions();
        this.deliveries = deliveries;
        this.journal = new PositionJournal(server);
    }

    void readPosition(RecordInfo stored) {
        var position = PositionJournal.decode(stored);
        var source = sourceOf(position.source());
        if (position.address().equals(FLOOR)) {
            source.floor = position;
        } else {
            var receipt = new BatchReceipt(position.sequence(), position.ids(), "");
            source.batches.put(
                    position.address(), new StoredBatch(position, CompletableFuture.completedFuture(receipt), 0));
        }
    }

    private SourceShard sourceOf(long shard) {
        return sources.computeIfAbsent(shard, first -> new SourceShard());
    }

    /** Returns a future that completes when the messages that the receipt lists are durable. */
    CompletableFuture<BatchReceipt> receive(ForwardBatch batch) throws Exception {
        // The messages of a closed tenant stay in their outbox, where they make its deletion fail.
        if (admissions.isClosed(batch.tenant())
                || !owners.of(batch.address()).equals(batch.tenant())
                || owners.isForeign(batch.address())) {
            throw new MisroutedException(batch.tenant(), batch.tenant().nameOf(batch.address()), owners.shard());
        }
        var source = sourceOf(batch.source());
        var last = source.batches.get(batch.address());
        if (last != null && last.position().sequence() >= batch.sequence()) {
            return last.receipt();
        }
        var floor = source.floor;
        if (floor != null && floor.sequence() > batch.sequence()) {
            return CompletableFuture.completedFuture(new BatchReceipt(floor.sequence(), List.of(), ""));
        }
        var stored =
                store(batch, last, new Attempt(batch.entries().size(), "", "", last == null ? 0 : last.failures()));
        source.batches.put(batch.address(), stored);
        if (batch.floor() > source.checkedFloor) {
            source.checkedFloor = batch.floor();
            forgetBelowFloor(batch, source);
        }
        return stored.receipt();
    }

    /** Stores as many of the first messages as possible. The position is stored even if that is none. */
    private StoredBatch store(ForwardBatch batch, @Nullable StoredBatch last, Attempt attempt) throws Exception {
        var ids = new ArrayList<Long>();
        var obstacle = attempt.obstacle();
        try (var operation = new StorageOperation(server)) {
            var tx = new TransactionImpl(server.getStorageManager());
            try {
                deliver(batch, attempt, tx, ids);
            } catch (NotStoredException e) {
                obstacle = e.reason();
            } catch (Exception e) {
                LOG.debug("Failed to store a message that was forwarded to {}", batch.address(), e);
                tx.rollback();
                return store(batch, last, attempt.afterFailure(ids.size(), e));
            }
            journal.delete(tx, last == null ? null : last.position());
            var position =
                    journal.add(tx, PositionJournal.RECEIVED, batch.source(), batch.address(), batch.sequence(), ids);
            tx.commit();
            var receipt =
                    new BatchReceipt(batch.sequence(), position.ids(), LineSanitizer.of(obstacle, OBSTACLE_LENGTH_MAX));
            return new StoredBatch(position, operation.whenDurable(receipt), ids.isEmpty() ? attempt.failures() : 0);
        }
    }

    private void deliver(ForwardBatch batch, Attempt attempt, Transaction tx, List<Long> ids) throws Exception {
        var delivery = deliveries.begin(batch, tx);
        for (var entry : batch.entries().subList(0, attempt.messages())) {
            var envelope = Envelope.parse(entry.envelope());
            if (attempt.rejection().isEmpty()) {
                delivery.deliver(envelope);
            } else {
                delivery.deadLetter(envelope, attempt.rejection());
            }
            if (tx.getState() == Transaction.State.ROLLBACK_ONLY) {
                tx.commit(); // Throws the reason, such as a duplicate id at the target of a divert.
            }
            ids.add(entry.id());
        }
    }

    private void forgetBelowFloor(ForwardBatch batch, SourceShard source) throws Exception {
        var obsolete = source.batches.values().stream()
                .filter(stored -> stored.receipt().isDone())
                .map(StoredBatch::position)
                .filter(position -> position.sequence() < batch.floor())
                .toList();
        var floor = source.floor;
        if (obsolete.isEmpty() || (floor != null && floor.sequence() >= batch.floor())) {
            return;
        }
        try (var operation = new StorageOperation(server)) {
            var tx = new TransactionImpl(server.getStorageManager());
            for (var position : obsolete) {
                journal.delete(tx, position);
            }
            journal.delete(tx, floor);
            source.floor = journal.add(tx, PositionJournal.RECEIVED, batch.source(), FLOOR, batch.floor(), List.of());
            tx.commit();
            operation.whenDurable(() -> {}, failure -> LOG.debug("Failed to delete forwarding positions", failure));
        }
        obsolete.forEach(position -> source.batches.remove(position.address()));
    }

    /**
     * One attempt to store a batch.
     *
     * @param messages how many of the first messages to store
     * @param obstacle why the others have to wait
     * @param rejection the reason for dead-lettering the messages instead, or an empty string
     * @param failures how often the first message has failed for another reason than a lack of space
     */
    private record Attempt(int messages, String obstacle, String rejection, int failures) {
        /** Returns the attempt that follows a failure which came after the given number of messages. */
        Attempt afterFailure(int stored, Exception failure) {
            var reason = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
            if (stored > 0 || !rejection.isEmpty() || isLackOfSpace(failure)) {
                return new Attempt(stored, reason, "", failures);
            }
            if (failure instanceof ActiveMQDuplicateIdException) {
                return new Attempt(1, "", "the target of a divert already has a message with this duplicate id", 0);
            }
            return failures < FAILURES_MAX
                    ? new Attempt(0, reason, "", failures + 1)
                    : new Attempt(1, "", "routing failed: " + LineSanitizer.of(reason, OBSTACLE_LENGTH_MAX), failures);
        }

        /** Includes the memory alarm, which prevents a subscribed queue from being created again. */
        private static boolean isLackOfSpace(Exception failure) {
            return failure instanceof ActiveMQAddressFullException
                    || failure instanceof LimitExceededException
                    || failure instanceof CmqException;
        }
    }

    private record StoredBatch(
            PositionJournal.Position position, CompletableFuture<BatchReceipt> receipt, int failures) {}

    private static final class SourceShard {
        private final Map<String, StoredBatch> batches = new HashMap<>();
        private PositionJournal.@Nullable Position floor;
        private long checkedFloor;
    }
}
