/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.management.Management.Browsed;
import io.quorummq.core.management.Management.Browsing;
import io.quorummq.core.management.Management.DeadLetterGroup;
import io.quorummq.core.management.Management.DeadLetterGroups;
import io.quorummq.core.message.DeadLetterEvent;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A tenant's view of the management operations, which uses the tenant's own names instead of addresses. */
public record TenantManagement(Management byAddress, TenantName tenant) implements Management {
    /** The prefix of the broker's internal queues, which are the source of dead letters from push subscriptions. */
    private static final String OF_THE_BROKER = "quorummq.";

    @Override
    public CompletionStage<Browsed> browse(String queue, Browsing what) {
        var asked = new Browsing(
                what.selection().by(tenant), what.isOfDelayed(), what.offset(), what.limit(), what.bodyLength());
        return byAddress
                .browse(addressOf(queue), asked)
                .thenApply(found ->
                        new Browsed(found.messages().stream().map(this::shown).toList(), found.hasMore()));
    }

    @Override
    public CompletionStage<DeadLetterGroups> deadLetters() {
        return byAddress
                .deadLetters()
                .thenApply(all -> new DeadLetterGroups(
                        all.groups().stream().map(this::shown).toList(), all.isCounting()));
    }

    @Override
    public Move move(Move.Request request) {
        return shown(byAddress.move(renamed(request, this::addressOf)));
    }

    @Override
    public List<Move> moves() {
        return byAddress.moves().stream().map(this::shown).toList();
    }

    @Override
    public CompletionStage<Move> cancel(String moveId) {
        return byAddress.cancel(moveId).thenApply(this::shown);
    }

    @Override
    public CompletionStage<Long> purge(String queue) {
        return byAddress.purge(addressOf(queue));
    }

    @Override
    public CompletionStage<MessageId> put(String queue, String body) {
        return byAddress.put(addressOf(queue), body);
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
    public CompletionStage<Void> remove(String queue) {
        return byAddress.remove(tenant.addressOf(queue));
    }

    private String addressOf(String name) {
        return name.isEmpty() || name.startsWith(OF_THE_BROKER) ? name : tenant.addressOf(name);
    }

    private BrowsedMessage shown(BrowsedMessage message) {
        return new BrowsedMessage(
                message.id(),
                message.sentId(),
                message.enqueued(),
                message.attempts(),
                message.size(),
                message.headers(),
                message.properties(),
                message.body(),
                message.deadLetter().map(cause -> cause.shownTo(tenant)),
                message.history().stream()
                        .map(event ->
                                new DeadLetterEvent(event.time(), event.cause().shownTo(tenant), event.attempts()))
                        .toList());
    }

    private DeadLetterGroup shown(DeadLetterGroup group) {
        return new DeadLetterGroup(
                tenant.nameOf(group.queue()),
                group.cause().shownTo(tenant),
                group.count(),
                group.first(),
                group.last());
    }

    private Move shown(Move move) {
        return new Move(
                move.id(),
                renamed(move.request(), tenant::nameOf),
                move.user(),
                move.started(),
                move.state(),
                move.moved(),
                move.skipped(),
                move.problem());
    }

    private Move.Request renamed(Move.Request request, UnaryOperator<String> names) {
        return new Move.Request(
                request.kind(),
                names.apply(request.queue()),
                request.selection().by(tenant),
                names.apply(request.target()),
                request.messagesMax(),
                request.perSecond());
    }
}
