/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.Precondition;
import io.quorummq.core.management.QueueManagement.DeadLetterGroup;
import io.quorummq.core.management.QueueManagement.DeadLetterGroups;
import io.quorummq.core.message.DeadLetterEvent;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A tenant's view of the management operations, which uses the tenant's own names instead of addresses. */
public record TenantManagement(QueueManagement byAddress, TenantName tenant) implements QueueManagement {
    /** The prefix of the broker's internal queues, which are the source of dead letters from push subscriptions. */
    private static final String OF_THE_BROKER = "quorummq.";

    @Override
    public Optional<String> destinationOf(String queue) {
        return byAddress.destinationOf(addressOf(queue));
    }

    @Override
    public boolean hasMove(String moveId) {
        return byAddress.hasMove(moveId);
    }

    @Override
    public boolean hasConnection(String connectionId) {
        return byAddress.hasConnection(connectionId);
    }

    @Override
    public CompletionStage<SearchResult<BrowsedMessage>> browse(String queue, Search search, int bodyLength) {
        return byAddress
                .browse(addressOf(queue), search.withTenant(tenant), bodyLength)
                .thenApply(found -> found.map(this::withTenantNames));
    }

    @Override
    public CompletionStage<ExportPage> export(String queue, MessageSelection selection, String cursor) {
        return byAddress
                .export(addressOf(queue), selection.withTenant(tenant), cursor)
                .thenApply(page -> new ExportPage(
                        page.isPreviousGone(),
                        page.found()
                                .map(part -> new ExportedPart(
                                        withTenantNames(part.message()), part.part(), part.parts(), part.stored()))));
    }

    @Override
    public CompletionStage<Optional<BodyPart>> readBody(String queue, long id, long offset) {
        return byAddress.readBody(addressOf(queue), id, offset);
    }

    @Override
    public CallerRights rights() {
        return byAddress.rights();
    }

    @Override
    public CompletionStage<MessageImport.Progress> importLines(String queue, MessageImport request) {
        return byAddress.importLines(addressOf(queue), request);
    }

    @Override
    public CompletionStage<Boolean> cancelDelayed(String queue, long id, boolean isExact) {
        return byAddress.cancelDelayed(addressOf(queue), id, isExact);
    }

    @Override
    public CompletionStage<Boolean> reschedule(String queue, long id, boolean isExact, Duration delay) {
        return byAddress.reschedule(addressOf(queue), id, isExact, delay);
    }

    @Override
    public CompletionStage<DeadLetterGroups> deadLetters() {
        return byAddress
                .deadLetters()
                .thenApply(all -> new DeadLetterGroups(
                        all.groups().stream().map(this::withTenantNames).toList(), all.isCounting()));
    }

    @Override
    public MessageMove move(MessageMove.Request request, RemoteQueues remote) {
        return withTenantNames(byAddress.move(renamed(request, this::addressOf), remote));
    }

    @Override
    public List<MessageMove> moves() {
        return byAddress.moves().stream().map(this::withTenantNames).toList();
    }

    @Override
    public CompletionStage<MessageMove> cancel(String moveId) {
        return byAddress.cancel(moveId).thenApply(this::withTenantNames);
    }

    @Override
    public CompletionStage<Long> purge(String queue) {
        return byAddress.purge(addressOf(queue));
    }

    @Override
    public QuarantineManagement quarantine(String queue) {
        return byAddress.quarantine(addressOf(queue));
    }

    @Override
    public CompletionStage<Void> setPaused(String queue, boolean isPaused) {
        return byAddress.setPaused(addressOf(queue), isPaused);
    }

    @Override
    public CompletionStage<Void> setAckTimeout(String queue, Duration timeout, Precondition precondition) {
        return byAddress.setAckTimeout(addressOf(queue), timeout, precondition);
    }

    @Override
    public CompletionStage<Inventory.ClientInfo> closeConnection(String connectionId) {
        return byAddress.closeConnection(connectionId);
    }

    @Override
    public CompletionStage<ClosedConsumer> closeConsumer(String queue, String consumerId) {
        return byAddress.closeConsumer(addressOf(queue), consumerId);
    }

    @Override
    public CompletionStage<MessageId> put(String queue, NewMessage message) {
        return byAddress.put(addressOf(queue), message);
    }

    @Override
    public CompletionStage<Boolean> declare(QueueDefinition queue) {
        return byAddress.declare(queue.renamed(tenant::addressOf));
    }

    @Override
    public CompletionStage<Boolean> declareTopic(String name) {
        return byAddress.declareTopic(tenant.addressOf(name));
    }

    @Override
    public void requireRemovable(String queue) {
        byAddress.requireRemovable(addressOf(queue));
    }

    @Override
    public CompletionStage<Void> remove(String queue, Precondition precondition) {
        return byAddress.remove(tenant.addressOf(queue), precondition);
    }

    @Override
    public String removableTopic(String topic) {
        return byAddress.removableTopic(tenant.addressOf(topic));
    }

    @Override
    public CompletableFuture<TailPage> tailQueue(String queue, TailRequest request) {
        return withTenantNames(byAddress.tailQueue(addressOf(queue), request));
    }

    @Override
    public CompletableFuture<TailPage> tailTopic(String topic, TailRequest request) {
        return withTenantNames(byAddress.tailTopic(tenant.addressOf(topic), request));
    }

    private String addressOf(String name) {
        return name.isEmpty() || name.startsWith(OF_THE_BROKER) ? name : tenant.addressOf(name);
    }

    private BrowsedMessage withTenantNames(BrowsedMessage message) {
        return new BrowsedMessage(
                message.id(),
                message.originId(),
                message.state(),
                message.dueMillis(),
                message.sentId(),
                message.enqueued(),
                message.attempts(),
                message.size(),
                message.headers(),
                message.properties(),
                message.metadata(),
                message.body(),
                message.deadLetter().map(cause -> cause.withTenantNames(tenant)),
                message.history().stream()
                        .map(event -> new DeadLetterEvent(
                                event.time(), event.cause().withTenantNames(tenant), event.attempts()))
                        .toList());
    }

    private CompletableFuture<TailPage> withTenantNames(CompletableFuture<TailPage> next) {
        var renamed = next.thenApply(page -> new TailPage(
                page.messages().stream().map(this::withTenantNames).toList(),
                page.missed(),
                page.isInterrupted(),
                page.cursor()));
        BackgroundTasks.whenDone(renamed, (page, failure) -> next.cancel(false));
        return renamed;
    }

    private DeadLetterGroup withTenantNames(DeadLetterGroup group) {
        return new DeadLetterGroup(
                tenant.nameOf(group.queue()),
                group.cause().withTenantNames(tenant),
                group.count(),
                group.first(),
                group.last(),
                group.failures());
    }

    private MessageMove withTenantNames(MessageMove move) {
        return new MessageMove(
                move.id(),
                renamed(move.request(), tenant::nameOf),
                move.user(),
                move.started(),
                move.state(),
                move.moved(),
                move.skipped(),
                move.problem());
    }

    private MessageMove.Request renamed(MessageMove.Request request, UnaryOperator<String> names) {
        return new MessageMove.Request(
                request.kind(),
                names.apply(request.queue()),
                request.selection().withTenant(tenant),
                names.apply(request.target()),
                request.messagesMax(),
                request.perSecond(),
                request.change());
    }
}
