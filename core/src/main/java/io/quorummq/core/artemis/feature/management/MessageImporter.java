/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.feature.management.ImportJournal.Entry;
import io.quorummq.core.artemis.feature.management.ImportJournal.Position;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.management.MessageImport;
import io.quorummq.core.management.MessageImport.Progress;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.actors.OrderedExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Imports files of messages, one request at a time. The client always begins with the first line, and the lines that an earlier
 * attempt has stored are compared with that attempt and skipped.
 */
final class MessageImporter {
    private static final int UNFINISHED_MAX = 16;
    private static final Duration UNFINISHED_TIME_MAX = Duration.ofMinutes(2);

    private final ActiveMQServer server;
    private final ImportWriter writer;
    private final ImportJournal journal;

    /** The large messages that wait for their next part, by queue and by the place at which it must follow. */
    private final Map<Place, Unfinished> unfinished = new HashMap<>();

    private final FutureExecutor executor;

    /** A timer refers to the token, because it would keep a finished message in memory. */
    private record Unfinished(RestoredMessage message, Object token) {}

    private record Place(long queueId, Position position) {}

    MessageImporter(ActiveMQServer server, MessageTransferService transfers) {
        this.server = server;
        this.writer = new ImportWriter(transfers);
        this.journal = new ImportJournal(server);
        this.executor = new FutureExecutor(
                new OrderedExecutor(task -> server.getThreadPool().execute(task)));
    }

    void read(RecordInfo record) {
        journal.read(record);
    }

    CompletionStage<Progress> run(Queue queue, OperatorAccess operator, MessageImport request) {
        return executor.call(() -> new Batch(queue, operator, request).run()).thenCompose(durable -> durable);
    }

    private void keep(Place place, RestoredMessage message) throws Exception {
        var token = new Object();
        var replaced = unfinished.put(place, new Unfinished(message, token));
        if (replaced != null) {
            replaced.message().discard();
        }
        BackgroundTasks.after(
                server.getScheduledPool(),
                UNFINISHED_TIME_MAX,
                () -> BackgroundTasks.logFailure(
                        executor.call(() -> {
                            var waiting = unfinished.get(place);
                            if (waiting != null && waiting.token().equals(token)) {
                                unfinished.remove(place);
                                waiting.message().discard();
                            }
                            return true;
                        }),
                        "deleting a message of an interrupted import"));
    }

    private final class Batch {
        private final Queue queue;
        private final OperatorAccess operator;
        private final MessageImport request;
        private final Transaction tx = new TransactionImpl(server.getStorageManager());
        private final Optional<Entry> earlier;
        private final Position stored;
        private Position position;

        /** The place after the last message that is complete. */
        private Position complete;

        private @Nullable RestoredMessage current;
        private int imported;
        private long skipped;

        Batch(Queue queue, OperatorAccess operator, MessageImport request) {
            this.queue = queue;
            this.operator = operator;
            this.request = request;
            var name = request.id().isEmpty()
                    ? request.lines().stream().findFirst().orElse("")
                    : request.id();
            this.position = request.cursor().isEmpty() ? Position.start(name) : Position.parse(request.cursor());
            this.earlier = journal.find(queue, position.key());
            this.stored = earlier.map(Entry::position).orElse(new Position(position.key(), 0, 0));
            this.complete = stored;
        }

        CompletionStage<Progress> run() throws Exception {
            if (request.cursor().isEmpty()) {
                journal.removeOrphans();
            }
            writer.admit(
                    queue, request.lines().stream().mapToLong(String::length).sum());
            var waiting = unfinished.remove(new Place(queue.getID(), position));
            current = waiting == null ? null : waiting.message();
            if (position.lines() >= stored.lines() && !position.equals(stored) && current == null) {
                throw CmqError.PARAMETERS_ERROR.explained("the import was interrupted; repeat it from the first line");
            }
            try (var operation = new StorageOperation(server)) {
                try {
                    addLines();
                } catch (Exception e) {
                    tx.rollback();
                    dropCurrent();
                    throw e;
                }
                var entry =
                        complete.equals(stored) ? earlier : Optional.of(journal.commit(tx, queue, complete, operation));
                if (current != null) {
                    keep(new Place(queue.getID(), position), current);
                }
                var progress = new Progress(imported, skipped, position.cursor());
                return entry.map(last -> last.durable().thenApply(_ -> progress))
                        .orElse(CompletableFuture.completedStage(progress));
            }
        }

        private void addLines() throws Exception {
            for (var line : request.lines()) {
                position = position.after(line);
                if (position.lines() > stored.lines()) {
                    addNaming(line);
                } else if (position.lines() == stored.lines() && !position.equals(stored)) {
                    throw otherFile();
                } else {
                    skipped++;
                }
            }
            if (!request.hasMore() && position.lines() < stored.lines()) {
                throw otherFile();
            }
            if (current != null && !request.hasMore()) {
                throw current.missingPart("missing after line " + position.lines());
            }
            if (current != null && unfinished.size() >= UNFINISHED_MAX) {
                throw CmqError.INTERNAL_ERROR
                        .naming(UNFINISHED_MAX + " large messages are being imported already, nothing was done")
                        .withKind(ErrorKind.UNAVAILABLE);
            }
        }

        private CmqException otherFile() {
            return CmqError.PARAMETERS_ERROR.explained(
                    "an earlier import that begins alike has stored " + stored.lines()
                            + " lines, which differ from those of this file; to import all of it, give it an import ID of its own");
        }

        private void addNaming(String line) throws Exception {
            try {
                if (!line.isEmpty()) {
                    add(request.parser().apply(line));
                }
                complete = current == null ? position : complete;
            } catch (CmqException e) {
                throw e.at("line " + position.lines());
            }
        }

        private void add(MessageImport.Line line) throws Exception {
            writer.checkDue(line, request.delayMax());
            switch (line) {
                case MessageImport.Gone _ -> dropCurrent();
                case MessageImport.Plain _ when current != null -> throw current.missingPart("missing");
                case MessageImport.Plain plain -> writer.addNew(queue, plain, operator.account(), ++imported, tx);
                case MessageImport.Stored part -> {
                    current = current == null ? new RestoredMessage(server.getStorageManager(), part.parts()) : current;
                    var message = current.add(part);
                    if (message.isPresent()) {
                        current = null;
                        writer.addRestored(queue, message.get(), part, operator, ++imported, tx);
                    }
                }
            }
        }

        private void dropCurrent() throws Exception {
            if (current != null) {
                current.discard();
                current = null;
            }
        }
    }
}
