/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.Permission;
import io.quorummq.core.management.Management;
import io.quorummq.core.management.Management.Browsed;
import io.quorummq.core.management.Management.Browsing;
import io.quorummq.core.management.Management.DeadLetterGroups;
import io.quorummq.core.management.Move;
import io.quorummq.core.management.QueueDefinition;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.thread.Calls;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.core.server.Queue;

/** Implements the management operations on the Artemis engine and checks the operator's permissions for each. */
record ArtemisManagement(
        Operator operator,
        Transfers transfers,
        Moves running,
        DeadLetterCensus census,
        Calls control,
        Function<Queue, CompletionStage<Void>> clear,
        LongSupplier nanoTime)
        implements Management {
    @Override
    public CompletionStage<Browsed> browse(String name, Browsing what) {
        var queue = operator.queue("queueName", name, Permission.BROWSE);
        var browser = new Browser(queue, what, census.pagesOf(queue, what.selection()), nanoTime);
        return what.isOfDelayed() ? control.call(browser::delayed) : browser.visible();
    }

    @Override
    public CompletionStage<DeadLetterGroups> deadLetters() {
        return census.of(operator.queues());
    }

    @Override
    public Move move(Move.Request request) {
        var move = new RunningMove(request, operator, transfers, nanoTime);
        running.start(move, operator.tenants().at(move.address()));
        return move.progress();
    }

    @Override
    public List<Move> moves() {
        return own().stream()
                .filter(move -> operator.sees(move.address()))
                .map(RunningMove::progress)
                .toList();
    }

    @Override
    public CompletionStage<Move> cancel(String moveId) {
        var move = own().stream()
                .filter(any -> any.progress().id().equals(moveId) && operator.reaches(any.address()))
                .findAny()
                .orElseThrow(
                        () -> CmqError.PARAMETERS_ERROR.because("moveId", moveId, "a move id listed by DescribeMoves"));
        operator.require("moveId", moveId, Permission.RECEIVE, move.address());
        return move.cancel();
    }

    @Override
    public CompletionStage<Long> purge(String name) {
        var queue = operator.queue("queueName", name, Permission.RECEIVE);
        var count = queue.getMessageCount();
        return control.call(() -> clear.apply(queue))
                .thenCompose(cleared -> cleared)
                .thenApply(done -> count);
    }

    @Override
    public CompletionStage<MessageId> put(String name, String body) {
        var queue = operator.queue("queueName", name, Permission.SEND);
        return new Calls(Runnable::run).call(() -> transfers.put(queue, body)).thenCompose(stored -> stored);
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
    public CompletionStage<Void> remove(String name) {
        return control.call(() -> {
            declarations().remove(name);
            return null;
        });
    }

    private List<RunningMove> own() {
        return operator.tenant()
                .map(name -> running.of(operator.tenants().of(name)))
                .orElseGet(running::all);
    }

    private Declarations declarations() {
        return new Declarations(operator.server(), operator);
    }
}
