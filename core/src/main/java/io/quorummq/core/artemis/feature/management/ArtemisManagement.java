/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Audit;
import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.Permission;
import io.quorummq.core.Precondition;
import io.quorummq.core.artemis.queue.MessageCount;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.management.BodyPart;
import io.quorummq.core.management.BrowsedMessage;
import io.quorummq.core.management.CallerRights;
import io.quorummq.core.management.ExportPage;
import io.quorummq.core.management.Inventory.ClientInfo;
import io.quorummq.core.management.MessageChange;
import io.quorummq.core.management.MessageImport;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.QuarantineManagement;
import io.quorummq.core.management.QueueDefinition;
import io.quorummq.core.management.QueueManagement;
import io.quorummq.core.management.QueueManagement.ClosedConsumer;
import io.quorummq.core.management.QueueManagement.DeadLetterGroups;
import io.quorummq.core.management.Search;
import io.quorummq.core.management.SearchResult;
import io.quorummq.core.management.TailPage;
import io.quorummq.core.management.TailRequest;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.thread.FutureExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;

/** Implements the management operations on the Artemis engine and checks the operator's permissions for each. */
record ArtemisManagement(
        OperatorAccess operator,
        MessageTransferService transfers,
        MoveRegistry running,

        DeliveryManager deliveries,
        TailEngine tails,
        FutureExecutor control,
        Function<Queue, CompletionStage<Void>> clear,
        MessageSearch.Context searches,
        MessageImporter importer)
        implements QueueManagement {
    @Override
    public Optional<String> destinationOf(String name) {
        return operator.findNamed(name)
                .or(() -> operator.findOrigin(name))
                .map(queue -> MoveTarget.of(queue).destination().toString());
    }

    @Override
    public boolean hasMove(String moveId) {
        return findMove(moveId).isPresent();
    }

    @Override
    public boolean hasConnection(String connectionId) {
        return deliveries.findConnection(connectionId).isPresent();
    }

    @Override
    public CompletionStage<SearchResult<BrowsedMessage>> browse(String name, Search search, int bodyLength) {
        var queue = operator.queue("queueName", name, Permission.BROWSE);
        if (search.cursor().isEmpty() && !search.selection().hasOnlyStates()) {
            Audit.log(operator.userId(), "searched queue " + name, Audit.now());
        }
        return new MessageSearch<BrowsedMessage>(
                        searches, queue, search, (found, results) -> results.add(MessageView.of(found, bodyLength)))
                .run();
    }

    @Override
    public CompletionStage<ExportPage> export(String name, MessageSelection selection, String cursor) {
        var queue = operator.queue("queueName", name, Permission.BROWSE);
        if (cursor.isEmpty()) {
            Audit.log(operator.userId(), "exported messages of queue " + name, Audit.now());
        }
        return new MessageExporter().run(searches, queue, selection, cursor);
    }

    @Override
    public CompletionStage<Optional<BodyPart>> readBody(String name, long id, long offset) {
        var queue = operator.queue("queueName", name, Permission.BROWSE);
        if (offset == 0) {
            Audit.log(operator.userId(), "read message " + id + " of queue " + name, Audit.now());
        }
        return new BodyReader(searches, queue, id, offset).run("");
    }

    @Override
    public CallerRights rights() {
        return new OperatorRights(operator, moveId -> findMove(moveId).map(RunningMove::sourceDestination));
    }

    @Override
    public CompletionStage<MessageImport.Progress> importLines(String name, MessageImport request) {
        var queue = operator.queue("queueName", name, Permission.SEND);
        var began = Audit.now();
        return importer.run(queue, operator, request).thenApply(progress -> {
            if (progress.imported() > 0) {
                Audit.log(operator.userId(), "imported " + progress.imported() + " messages into queue " + name, began);
            }
            return progress;
        });
    }

    @Override
    public CompletionStage<Boolean> cancelDelayed(String name, long id, boolean isExact) {
        return changeDelayed(MessageMove.Kind.DISCARD, name, id, isExact, null);
    }

    @Override
    public CompletionStage<Boolean> reschedule(String name, long id, boolean isExact, Duration delay) {
        return changeDelayed(MessageMove.Kind.RESCHEDULE, name, id, isExact, new MessageChange.Delay(delay));
    }

    private CompletionStage<Boolean> changeDelayed(
            MessageMove.Kind kind, String name, long id, boolean isExact, @Nullable MessageChange change) {
        var selection = MessageSelection.ofDelayed(id, isExact, operator.mayConsume(name) ? "" : operator.userId());
        var request = new MessageMove.Request(kind, name, selection, "", 1, Integer.MAX_VALUE, change);
        var job = new RunningMove(request, operator, RemoteQueues.NONE, transfers, searches);
        return running.runUnlisted(job).thenApply(move -> {
            if (move.state() != MessageMove.State.DONE) {
                throw job.failure();
            }
            return move.moved() > 0;
        });
    }

    @Override
    public CompletionStage<DeadLetterGroups> deadLetters() {
        return searches.census().of(operator.queues());
    }

    @Override
    public MessageMove move(MessageMove.Request request, RemoteQueues remote) {
        var move = new RunningMove(request, operator, remote, transfers, searches);
        running.start(move, operator.tenants().at(move.address()));
        return move.progress();
    }

    @Override
    public List<MessageMove> moves() {
        return tenantMoves().stream()
                .filter(move -> operator.canSeeQueue(move.sourceDestination()))
                .map(RunningMove::progress)
                .toList();
    }

    @Override
    public CompletionStage<MessageMove> cancel(String moveId) {
        var move = findMove(moveId)
                .orElseThrow(() -> CmqError.PARAMETERS_ERROR
                        .because("moveId", moveId, "a move id listed by DescribeMoves")
                        .withKind(ErrorKind.MOVE_NOT_FOUND));
        operator.requireOnQueue("moveId", moveId, Permission.RECEIVE, move.sourceDestination());
        return move.cancel();
    }

    @Override
    public CompletionStage<Long> purge(String name) {
        var queue = operator.queue("queueName", name, Permission.RECEIVE);
        var count = MessageCount.of(queue);
        return control.call(() -> clear.apply(queue))
                .thenCompose(cleared -> cleared)
                .thenApply(done -> count);
    }

    @Override
    public QuarantineManagement quarantine(String name) {
        return new QuarantineManager(operator, name, control);
    }

    @Override
    public CompletionStage<Void> setPaused(String name, boolean isPaused) {
        return control.call(() -> {
            deliveries.setPaused(name, isPaused);
            return null;
        });
    }

    @Override
    public CompletionStage<Void> setAckTimeout(String name, Duration timeout, Precondition precondition) {
        return control.call(() -> {
            deliveries.setAckTimeout(name, timeout, precondition);
            return null;
        });
    }

    @Override
    public CompletionStage<ClientInfo> closeConnection(String connectionId) {
        return deliveries.closeConnection(connectionId);
    }

    @Override
    public CompletionStage<ClosedConsumer> closeConsumer(String name, String consumerId) {
        return deliveries.closeConsumer(name, consumerId);
    }

    @Override
    public CompletionStage<MessageId> put(String name, NewMessage message) {
        var queue = operator.queue("queueName", name, Permission.SEND);
        return new FutureExecutor(Runnable::run)
                .call(() -> transfers.put(queue, message, operator.account()))
                .thenCompose(stored -> stored);
    }

    @Override
    public CompletionStage<Boolean> declare(QueueDefinition queue) {
        return control.call(() -> declarations().declare(queue));
    }

    @Override
    public CompletionStage<Boolean> declareTopic(String name) {
        return control.call(() -> declarations().declareTopic(name));
    }

    @Override
    public void requireRemovable(String name) {
        new DeletionRules(operator.server()).requireUnused(operator.queue("queueName", name, Permission.DELETE));
    }

    @Override
    public String removableTopic(String name) {

        var topic = operator.findTopic(name)
                .or(() -> operator.withoutPrefix(name).flatMap(operator::findTopic))
                .orElseThrow(() -> CmqError.TOPIC_NOT_FOUND.because("topicName", operator.shown(name)));
        operator.require("topicName", name, Permission.DELETE, topic.getName());
        return topic.getName().toString();
    }

    @Override
    public CompletionStage<Void> remove(String name, Precondition precondition) {
        return control.call(() -> {
            declarations().remove(name, precondition);
            return null;
        });
    }

    @Override
    public CompletableFuture<TailPage> tailQueue(String name, TailRequest request) {
        return tails.ofQueue(operator, name, request);
    }

    @Override
    public CompletableFuture<TailPage> tailTopic(String name, TailRequest request) {
        return tails.ofTopic(operator, name, request);
    }

    private Optional<RunningMove> findMove(String moveId) {
        return tenantMoves().stream()
                .filter(any -> any.progress().id().equals(moveId) && operator.isInTenant(any.address()))
                .findAny();
    }

    private List<RunningMove> tenantMoves() {
        return operator.tenant()
                .map(name -> running.of(operator.tenants().of(name)))
                .orElseGet(running::all);
    }

    private DestinationManager declarations() {
        return new DestinationManager(operator.server(), operator);
    }
}
