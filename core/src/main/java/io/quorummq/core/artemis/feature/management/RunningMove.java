/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Audit;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorSummary;
import io.quorummq.core.Permission;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.feature.management.MessageTransferService.Transfer;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.WaitingMessages;
import io.quorummq.core.artemis.queue.delay.BucketQueue;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import io.quorummq.core.management.MessageChange;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageMove.State;
import io.quorummq.core.management.MessageState;
import io.quorummq.core.remote.AnswerPendingException;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;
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

    /** How long a move waits for consumers to release or acknowledge the selected messages that they hold. */
    private static final Duration RECALL_MAX = Duration.ofSeconds(5);

    private static final Duration RECALL_PERIOD = Duration.ofMillis(100);

    /** How often the disk is searched while due messages move between buckets, or from them to their queue. */
    private static final int TRANSIT_ROUNDS_MAX = 2;

    /** How often it is searched while messages that other queues share are stored again. */
    private static final int ROUNDS_MAX = 50;

    private final Instant began = Audit.now();
    private final MessageMove.Request request;
    private final OperatorAccess operator;
    private final RemoteQueues remote;
    private final MessageTransferService transfers;
    private final MessageSearch.Context context;
    private final Queue source;
    private final LoadedMessages memory;
    private final MessageSelector selector;

    /**
     * The id of the move, which is greater than the ids of all messages present at its start. Newer messages are
     * excluded, or a message that fails again immediately would be moved forever.
     */
    private final long id;

    private final long started;
    private final CompletableFuture<MessageMove> ended = new CompletableFuture<>();
    /** The buckets and pages that remain to be searched. */
    private final Deque<PageCursor> disk = new ArrayDeque<>();

    /** The cursor of the queue's own pages. */
    private PageCursor pages;

    /** The selected messages that the first of {@link #disk} has returned, and that no batch has considered yet. */
    private List<FoundMessage> page = List.of();

    /** The IDs of the selection whose own message has not been moved. Copies of it may have been. */
    private final Set<Long> missing;

    private final long transitMark;
    private long rewrites;
    private int rounds;
    private long recallsEndNanos;
    private long held;

    /** The storage IDs of the selected messages that consumers have held, and that are in another state once they release them. */
    private final Set<Long> recalled = ConcurrentHashMap.newKeySet();

    private int emptyLooks;
    private long moved;
    private long skippedInMemory;
    private long skippedOnPages;
    private String problem = "";
    private volatile MessageMove progress;
    private volatile boolean isCancelled;
    private volatile @Nullable CmqException rejection;

    /** Creates the move, and throws if the request is invalid or not permitted. */
    RunningMove(
            MessageMove.Request request,
            OperatorAccess operator,
            RemoteQueues remote,
            MessageTransferService transfers,
            MessageSearch.Context context) {
        this.request = request;
        this.operator = operator;
        this.remote = remote;
        this.transfers = transfers;
        this.context = context;
        this.source = checkedSource(request, operator, remote);
        if (request.change() instanceof MessageChange.Edit edit) {
            transfers.requireUpgraded();
            if (edit.body() != null && request.selection().hasOnlyStates() && request.messagesMax() == Long.MAX_VALUE) {
                throw CmqError.PARAMETERS_ERROR.explained(
                        "a new body would replace that of every message; select the message, for example by its ID");
            }
        }
        this.selector = new MessageSelector(request.selection());
        this.id = operator.server().getStorageManager().generateID();
        this.memory = new LoadedMessages(source);
        this.missing = new HashSet<>(request.selection().ids());
        this.transitMark = source instanceof GateQueue gate ? gate.transit().mark() : 0;
        this.pages = beginRound();
        this.started = transfers.clock().millis();
        this.progress = snapshot(State.RUNNING);
    }

    /**
     * Validates the queues and permissions and returns the source queue. Also called before each batch, because they
     * may have changed.
     */
    private static Queue checkedSource(MessageMove.Request request, OperatorAccess operator, RemoteQueues remote) {
        var permission = request.selection().sender().isEmpty() ? Permission.RECEIVE : Permission.SEND;
        var queue = operator.queue("queueName", request.queue(), permission);
        if (request.kind() != MessageMove.Kind.MOVE) {
            return queue;
        }
        var name = request.target();
        var target = operator.findNamed(name)
                .map(MoveTarget::of)
                .or(() -> MoveTarget.findRemote(name, operator, remote)
                        .filter(found -> InternalQueues.of(found.name()).isEmpty()))
                .orElseThrow(() -> CmqError.QUEUE_NOT_FOUND.because("targetQueue", operator.shown(name)));
        operator.requireOnQueue("targetQueue", name, Permission.SEND, target.destination());
        if (target.name().equals(queue.getName()) && request.change() == null) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "targetQueue", operator.shown(name), "a queue other than queueName");
        }
        return queue;
    }

    MessageMove progress() {
        return progress;
    }

    /** Returns the error for a caller that has waited for a move that did not finish. */
    CmqException failure() {
        return Objects.requireNonNullElseGet(rejection, () -> CmqError.SEND_FAILED.explained(progress.problem()));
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

    CompletionStage<MessageMove> ended() {
        return ended;
    }

    /** The buckets come first, because their messages move to the queue. */
    private PageCursor beginRound() {
        rounds++;
        rewrites = context.delays().rewrites();
        skippedOnPages = 0;
        var selection = request.selection();
        context.bucketsOf(source, selection)
                .forEach(bucket -> disk.add(new PageCursor(bucket, selection.ids(), _ -> true)));
        var own = context.pagesOf(source, selection);
        disk.add(own);
        return own;
    }

    void runNextBatch() {
        var begun = context.nanoTime().getAsLong();
        BackgroundTasks.whenDone(
                memory.whenSettled(pages, this::moveBatchOrWait).thenCompose(durable -> durable), (count, failure) -> {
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
        if (emptyLooks >= EMPTY_LOOKS && page.isEmpty() && !disk.isEmpty()) {
            return readDisk();
        }
        var batch = batchFromMemory();
        skippedInMemory = batch.skipped();
        if (!batch.messages().isEmpty()) {
            emptyLooks = 0;
            var taken = memory.take(batch.messages());
            return counted(taken, transfers.move(transferOf(batch), taken, false));
        }
        emptyLooks++;
        recallDelivered();
        return page.isEmpty() ? CompletableFuture.completedFuture(0) : moveFromDisk();
    }

    private MoveBatch batchFromMemory() {
        var batch = newBatch();

        var states = request.selection().states();
        if (states.contains(MessageState.VISIBLE)) {
            try (var visible = new WaitingMessages(source, ref -> isSelected(FoundMessage.visible(ref)))) {
                while (batch.hasRoom() && visible.hasNext()) {
                    batch.offer(FoundMessage.visible(visible.next()));
                }
            }
        }
        if (batch.hasRoom() && !states.equals(Set.of(MessageState.VISIBLE))) {
            batch.fill(selected(memory.hidden()).iterator());
        }
        return noted(batch);
    }

    private Stream<FoundMessage> selected(List<FoundMessage> messages) {
        return messages.stream().filter(found -> found.testUnlessConsumed(this::isSelected));
    }

    /** A consumer of a messaging protocol cannot lose a message, but the next one need not get it. */
    private void recallDelivered() {
        var delivered = request.selection().includes(MessageState.LEASED)
                ? selected(memory.delivered(context.transactions())).toList()
                : List.<FoundMessage>of();
        if (source instanceof GateQueue gate) {
            delivered.forEach(found -> gate.gate().recall(found.ref(), RECALL_PERIOD.multipliedBy(10)));
        }
        delivered.forEach(found -> recalled.add(found.ref().getMessageID()));
        held = delivered.size();
    }

    private CompletionStage<Integer> readDisk() {
        var cursor = disk.getFirst();
        if (cursor.isAtEnd()) {
            disk.removeFirst();
            if (disk.isEmpty()) {
                emptyLooks = 0;
                recallsEndNanos = context.nanoTime().getAsLong() + RECALL_MAX.toNanos();
            }
            return CompletableFuture.completedFuture(0);
        }
        return CompletableFuture.supplyAsync(cursor::next, cursor.executor())
                .thenApplyAsync(
                        refs -> {
                            page = refs.stream()
                                    .flatMap(ref -> selectedOnDisk(ref).stream())
                                    .toList();
                            return 0;
                        },
                        context.server().getThreadPool());
    }

    private Optional<FoundMessage> selectedOnDisk(MessageReference ref) {
        var found = !(ref.getQueue() instanceof BucketQueue)
                ? Optional.of(FoundMessage.unread(ref))
                : context.delays()
                        .ticketFor(source, ref.getMessage())
                        .map(ticket -> FoundMessage.inBucket(ref, ticket));
        return found.filter(message -> message.testUnlessConsumed(this::isSelected));
    }

    private CompletionStage<Integer> moveFromDisk() throws Exception {
        var batch = newBatch();
        var rest = page.listIterator();
        var isInBucket = page.getFirst().ref().getQueue() instanceof BucketQueue;
        while (batch.hasRoom() && rest.hasNext()) {
            var found = rest.next();
            if (isInBucket) {
                batch.offer(found);
            } else if (pages.isUnread(found.ref())) {
                selectedOnDisk(found.ref()).ifPresent(batch::offer);
            }
        }
        page = page.subList(rest.nextIndex(), page.size());
        skippedOnPages += noted(batch).skipped();
        var transfer = transferOf(batch);
        if (!isInBucket) {

            var claimed = batch.messages().stream()
                    .filter(found -> !(source instanceof GateQueue gate)
                            || gate.table().claimUnreadMessage(found.ref().getMessageID()))
                    .toList();
            return counted(claimed, transfers.move(transfer, claimed, true));
        }
        var taken = new ArrayList<FoundMessage>();
        var refs = batch.messages().stream().map(FoundMessage::ref).toList();
        return counted(taken, context.delays().remove(source, refs, transfer.end(), (remaining, tx) -> {
            remaining.forEach(ref -> taken.add(batch.messages().get(refs.indexOf(ref))));
            transfers.copy(transfer, taken, tx);
        }));
    }

    private CompletionStage<Integer> counted(List<FoundMessage> taken, CompletionStage<Integer> durable) {
        return durable.thenApply(count -> {
            taken.forEach(found -> missing.remove(found.id()));
            return count;
        });
    }

    private MoveBatch newBatch() {
        var atOnce = Math.clamp(request.perSecond() / BATCHES_PER_SECOND, 1, BATCH_MAX);
        return new MoveBatch(
                request, operator, remote, Math.min(atOnce, request.messagesMax() - moved), this::keepsPlace);
    }

    /** The copy that keeps its place stays in memory, so their number must be small. */
    private boolean keepsPlace(FoundMessage found) {
        return request.change() == null
                || !found.isInGroup()
                || operator.findNamed(request.target()).filter(source::equals).isEmpty()
                || (!request.selection().ids().isEmpty() && memory.isFirstOfGroup(found, context.transactions()));
    }

    private MoveBatch noted(MoveBatch batch) {
        problem = batch.skipped() > 0 ? batch.problem() : problem;
        return batch;
    }

    private Transfer transferOf(MoveBatch batch) {
        return new Transfer(source, request, batch.targets(), operator.account());
    }

    /** A delayed message gets a new storage ID with each move, but keeps the ID that users see. */
    private boolean isSelected(FoundMessage found) {
        return (recalled.contains(found.ref().getMessageID()) || selector.test(found))
                && (found.ref().getMessageID() < id || found.id() < id || isOldInBucket(found));
    }

    private boolean isOldInBucket(FoundMessage found) {
        return DelayTicket.of(found.message())
                .filter(ticket -> ticket.firstId() < id)
                .isPresent();
    }

    private boolean isComplete() {
        if (moved == request.messagesMax()
                || (missing.isEmpty() && !request.selection().ids().isEmpty())) {
            held = 0;
            return true;
        }
        if (!disk.isEmpty() || emptyLooks < EMPTY_LOOKS || isAwaitingConsumers()) {
            return false;
        }
        var mayHaveMissed = request.selection().includes(MessageState.DELAYED)
                || request.selection().includes(MessageState.BACKING_OFF);
        var hasMoved = rewrites != context.delays().rewrites()
                || (rounds < TRANSIT_ROUNDS_MAX
                        && source instanceof GateQueue gate
                        && gate.transit().hasMovedSince(transitMark));
        if (mayHaveMissed && hasMoved && held == 0 && rounds < ROUNDS_MAX) {
            pages = beginRound();
            return false;
        }
        return true;
    }

    private boolean isAwaitingConsumers() {
        return disk.isEmpty()
                && held > 0
                && recallsEndNanos - context.nanoTime().getAsLong() > 0;
    }

    private void onBatchMoved(int count, long begun) {
        moved += count;
        source.deliverAsync(); // The move has freed memory for paged messages.
        if (isComplete()) {
            if (held > 0) {
                skippedInMemory += held;
                problem = "a consumer holds the message; 'queue consumers' shows it and can close it";
            }
            end(State.DONE);
        } else if (isCancelled) {
            end(State.CANCELLED);
        } else {
            progress = snapshot(State.RUNNING);
            var pause = count == 0 && isAwaitingConsumers()
                    ? RECALL_PERIOD
                    : Duration.ofSeconds(count)
                            .dividedBy(request.perSecond())
                            .minusNanos(context.nanoTime().getAsLong() - begun);
            BackgroundTasks.after(operator.server().getScheduledPool(), pause, this::runNextBatch);
        }
    }

    private void fail(Throwable cause) {
        if (cause instanceof CmqException refusal) {
            rejection = refusal;
            problem = ErrorSummary.of(refusal.details());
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
