/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Audit;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.Permission;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageMove.State;
import io.quorummq.core.remote.AnswerPendingException;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes an operator's request to move messages out of a queue, in batches. After each batch it waits until the batch
 * is durable and the rate limit allows the next one, without blocking a thread.
 */
final class RunningMove {
    private static final Logger LOG = LoggerFactory.getLogger(RunningMove.class);
    private static final int BATCH_MAX = 500;
    private static final int BATCHES_PER_SECOND = 10;

    /**
     * The number of scans of memory that must find nothing before pages are searched or the move ends, because the
     * queue may be about to read more messages.
     */
    private static final int EMPTY_LOOKS = 3;

    private final Instant began = Audit.now();
    private final MessageMove.Request request;
    private final OperatorAccess operator;
    private final RemoteQueues remote;
    private final MessageTransferService transfers;
    private final LongSupplier nanoTime;
    private final Queue source;
    private final BacklogCursor backlog;
    private final MessageSelector selector;

    /**
     * The id of the move, which is greater than the ids of all messages present at its start. Newer messages are
     * excluded, or a message that fails again immediately would be moved forever.
     */
    private final long id;

    private final long started;
    private final CompletableFuture<MessageMove> ended = new CompletableFuture<>();
    /** The selected messages of the current page that no batch has considered yet. */
    private List<MessageReference> page = List.of();

    private boolean hasPages = true;
    private int emptyLooks;
    private long moved;
    private long skippedInMemory;
    private long skippedOnPages;
    private String problem = "";
    private volatile MessageMove progress;
    private volatile boolean isCancelled;

    /** Creates the move, and throws if the request is invalid or not permitted. */
    RunningMove(
            MessageMove.Request request,
            OperatorAccess operator,
            RemoteQueues remote,
            MessageTransferService transfers,
            LongSupplier nanoTime) {
        this.request = request;
        this.operator = operator;
        this.remote = remote;
        this.transfers = transfers;
        this.nanoTime = nanoTime;
        this.source = checkedSource(request, operator, remote);
        this.selector = new MessageSelector(request.selection());
        this.id = operator.server().getStorageManager().generateID();
        this.backlog = new BacklogCursor(source);
        this.started = transfers.clock().millis();
        this.progress = snapshot(State.RUNNING);
    }

    /**
     * Validates the queues and permissions and returns the source queue. Also called before each batch, because they
     * may have changed.
     */
    private static Queue checkedSource(MessageMove.Request request, OperatorAccess operator, RemoteQueues remote) {
        var queue = operator.queue("queueName", request.queue(), Permission.RECEIVE);
        if (request.kind() != MessageMove.Kind.MOVE) {
            return queue;
        }
        var name = request.target();
        var target = operator.findNamed(name)
                .map(MoveTarget::of)
                .or(() -> MoveTarget.findRemote(name, operator, remote)
                        .filter(found -> InternalQueues.of(found.name()).isEmpty()))
                .orElseThrow(() -> CmqError.QUEUE_NOT_FOUND.because("targetQueue", name));
        operator.requireOnQueue("targetQueue", name, Permission.SEND, target.destination());
        if (target.name().equals(queue.getName())) {
            throw CmqError.PARAMETERS_ERROR.because("targetQueue", name, "a queue other than queueName");
        }
        return queue;
    }

    MessageMove progress() {
        return progress;
    }

    SimpleString address() {
        return source.getAddress();
    }

    SimpleString sourceDestination() {
        return QueueAddress.destinationOf(source);
    }

    CompletionStage<MessageMove> cancel() {
        isCancelled = true;
        return ended;
    }

    void runNextBatch() {
        var begun = nanoTime.getAsLong();
        BackgroundTasks.whenDone(
                backlog.step(this::moveBatchOrWait).thenCompose(durable -> durable), (count, failure) -> {
                    if (count == null) {
                        fail(FutureFailure.cause(failure));
                    } else {
                        onBatchMoved(count, begun);
                    }
                });
    }

    private CompletionStage<Integer> moveBatchOrWait() throws Exception {
        try {
            return moveBatch();
        } catch (AnswerPendingException pending) {
            return pending.arrival().thenApply(arrived -> 0);
        }
    }

    private CompletionStage<Integer> moveBatch() throws Exception {
        if (source instanceof GateQueue gate && (gate.isClosed() || gate.clearedBelow() > id)) {
            isCancelled = true; // The purge or deletion iterates over the queue's pages on another thread.
        }
        if (isCancelled) {
            return CompletableFuture.completedFuture(0);
        }
        if (!checkedSource(request, operator, remote).getID().equals(source.getID())) {
            throw CmqError.QUEUE_NOT_FOUND.because("queueName", request.queue());
        }
        MoveBatch batch;
        try (var selected = backlog.inMemory(this::isSelected)) {
            batch = batchOf(selected, ref -> true);
        }
        skippedInMemory = batch.skipped();
        if (!batch.refs().isEmpty()) {
            emptyLooks = 0;
            return transfers.move(source, backlog.take(batch.refs()), batch.targets(), false, operator.userId());
        }
        emptyLooks++;
        return emptyLooks >= EMPTY_LOOKS && hasPages ? moveFromPage() : CompletableFuture.completedFuture(0);
    }

    private CompletionStage<Integer> moveFromPage() throws Exception {
        if (page.isEmpty()) {
            hasPages = backlog.nextPage(number -> true);
            if (!hasPages) {
                emptyLooks = 0;
                return CompletableFuture.completedFuture(0);
            }
            page = backlog.readPage().stream().filter(this::isSelected).toList();
        }
        var unread = page.listIterator();
        var batch = batchOf(unread, ref -> backlog.isUnread(ref) && isSelected(ref));
        page = page.subList(unread.nextIndex(), page.size());
        skippedOnPages += batch.skipped();
        return transfers.move(source, batch.refs(), batch.targets(), true, operator.userId());
    }

    private MoveBatch batchOf(Iterator<MessageReference> messages, Predicate<MessageReference> isMeant) {
        var atOnce = Math.clamp(request.perSecond() / BATCHES_PER_SECOND, 1, BATCH_MAX);
        var batch = new MoveBatch(request, operator, remote, Math.min(atOnce, remaining()));
        batch.fill(messages, isMeant);
        problem = batch.skipped() > 0 ? batch.problem() : problem;
        return batch;
    }

    private boolean isSelected(MessageReference ref) {
        return ref.getMessageID() < id && selector.test(ref);
    }

    private long remaining() {
        var ids = request.selection().ids();
        return Math.min(request.messagesMax(), ids.isEmpty() ? Long.MAX_VALUE : ids.size()) - moved;
    }

    private void onBatchMoved(int count, long begun) {
        moved += count;
        source.deliverAsync(); // The move has freed memory for paged messages.
        if (remaining() == 0 || (!hasPages && emptyLooks >= EMPTY_LOOKS)) {
            end(State.DONE);
        } else if (isCancelled) {
            end(State.CANCELLED);
        } else {
            progress = snapshot(State.RUNNING);
            var pause =
                    Duration.ofSeconds(count).dividedBy(request.perSecond()).minusNanos(nanoTime.getAsLong() - begun);
            BackgroundTasks.after(operator.server().getScheduledPool(), pause, this::runNextBatch);
        }
    }

    private void fail(Throwable cause) {
        if (cause instanceof CmqException refusal) {
            problem = refusal.message();
        } else {
            LOG.warn("Move {} failed", id, cause);
            problem = "see the leader's log for the cause; each message is in one of the two queues";
        }
        end(State.FAILED);
    }

    private void end(State state) {
        page = List.of();
        var last = snapshot(state);
        Audit.log(
                operator.userId(),
                "move %d out of %s is %s: %d moved, %d skipped"
                        .formatted(id, request.queue(), state, moved, last.skipped()),
                began);
        progress = last;
        ended.complete(last);
    }

    private MessageMove snapshot(State state) {
        return new MessageMove(
                Long.toString(id),
                request,
                operator.userId(),
                started,
                state,
                moved,
                skippedInMemory + skippedOnPages,
                problem);
    }
}
