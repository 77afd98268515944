/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.Permission;
import io.quorummq.core.artemis.message.unreadable.MessageExport;
import io.quorummq.core.artemis.queue.EngineQueue;
import io.quorummq.core.artemis.queue.Quarantine;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.management.QuarantineManagement;
import io.quorummq.core.thread.FutureExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQException;

/** Gives an operator access to the {@link Quarantine} of the named queue. Files are read on the control executor. */
record QuarantineManager(OperatorAccess operator, String name, FutureExecutor control) implements QuarantineManagement {
    /** Limits the pending writes, and how long other tasks wait for the control executor. */
    private static final int BATCH_MESSAGES_MAX = 32;

    private static final Outcome NOTHING = new Outcome(0, 0, "");
    private static final Outcome DONE = new Outcome(1, 0, "");
    private static final String MISSING = "is not in the quarantine of this queue";

    @Override
    public CompletionStage<Listing> list(long afterId, int messagesMax) {
        var quarantine = quarantine(operator.isViewer() ? Permission.SEE : Permission.BROWSE);
        return control.call(() -> {
            var following = quarantine.list(afterId, Integer.MAX_VALUE);
            var page = new ArrayList<QuarantinedMessage>();
            for (var entry : following.subList(0, Math.min(messagesMax, following.size()))) {
                page.add(describe(entry));
            }
            return new Listing(page, following.size());
        });
    }

    @Override
    public CompletionStage<Chunk> read(long id, long offset, int bytesMax) {
        var quarantine = quarantine(Permission.BROWSE);
        return control.call(() -> {
            var entry = quarantine
                    .find(id)
                    .orElseThrow(() -> CmqError.PARAMETERS_ERROR.because(
                            "msgId", id, "the ID of a quarantined message of this queue"));
            var bytes = new MessageExport(entry.ref().getMessage()).read(offset, bytesMax);
            return new Chunk(describe(entry), ByteBuffer.wrap(bytes));
        });
    }

    @Override
    public CompletionStage<Outcome> retry(Set<Long> ids) {
        return change(ids, (quarantine, id) -> {
            try {
                return switch (quarantine.retry(id)) {
                    case RELEASED -> DONE;
                    case STILL_UNREADABLE -> skipped(id, "is still unreadable");
                    case NOT_FOUND -> skipped(id, MISSING);
                };
            } catch (ActiveMQAddressFullException full) {
                return skipped(id, "stays in quarantine because the queue is full");
            }
        });
    }

    @Override
    public CompletionStage<Outcome> discard(Set<Long> ids) {
        return change(ids, (quarantine, id) -> quarantine.discard(id) ? DONE : skipped(id, MISSING));
    }

    private CompletionStage<Outcome> change(Set<Long> ids, Change change) {
        var quarantine = quarantine(Permission.RECEIVE);
        var selected = ids.isEmpty()
                ? quarantine.list(0, Integer.MAX_VALUE).stream()
                        .map(entry -> entry.ref().getMessageID())
                        .toList()
                : ids.stream().sorted().toList();
        var outcome = CompletableFuture.completedStage(NOTHING);
        for (var start = 0; start < selected.size(); start += BATCH_MESSAGES_MAX) {
            var batch = selected.subList(start, Math.min(selected.size(), start + BATCH_MESSAGES_MAX));
            outcome = outcome.thenCompose(before -> control.call(() -> apply(change, quarantine, batch))
                    .thenCompose(durable -> durable.thenApply(before::plus)));
        }
        return outcome;
    }

    private CompletionStage<Outcome> apply(Change change, Quarantine quarantine, List<Long> ids) throws Exception {
        try (var operation = new StorageOperation(operator.server())) {
            var outcome = NOTHING;
            for (var id : ids) {
                outcome = outcome.plus(change.apply(quarantine, id));
            }
            return operation.whenDurable(outcome);
        }
    }

    private Quarantine quarantine(Permission permission) {
        var queue = operator.findNamed(name)
                .or(() -> operator.findOrigin(name))
                // The cluster's status names the queue with its tenant's prefix.
                .or(() -> operator.findNamed(operator.shown(name)))
                // The broker's other internal queues can hold data of any tenant.
                .or(() -> Optional.ofNullable(operator.server().locateQueue(name))
                        .filter(found -> found.isInternalQueue() && operator.managesAllTenants()))
                .filter(EngineQueue.class::isInstance)
                .map(EngineQueue.class::cast)
                .orElseThrow(() -> CmqError.QUEUE_NOT_FOUND.because("queueName", name));
        operator.requireOnQueue("queueName", name, permission, queue);
        return queue.quarantine();
    }

    private static QuarantinedMessage describe(Quarantine.Entry entry) throws ActiveMQException {
        var export = new MessageExport(entry.ref().getMessage());
        return new QuarantinedMessage(entry.ref().getMessageID(), export.format(), export.size(), entry.reason());
    }

    private static Outcome skipped(long id, String why) {
        return new Outcome(0, 1, "message " + id + " " + why);
    }

    private interface Change {
        Outcome apply(Quarantine quarantine, long id) throws Exception;
    }
}
