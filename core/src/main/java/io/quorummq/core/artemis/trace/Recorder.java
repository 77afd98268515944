/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.trace;

import io.quorummq.core.artemis.message.MessageMapper;
import io.quorummq.core.trace.Stage;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TracedMessage;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/** Makes events, and records each once what it tells of is durable. */
final class Recorder {

    private static final SimpleString TRACE_PARENT = SimpleString.of("traceparent");

    private final ActiveMQServer server;
    private final InstantSource clock;
    private final Consumer<TraceEvent> log;
    private final Consumer<List<TraceEvent>> drop;

    /** Of messages that are being stored, by their numbers. */
    private final Map<Long, List<TraceEvent>> arriving = new ConcurrentHashMap<>();

    Recorder(ActiveMQServer server, InstantSource clock, Consumer<TraceEvent> log, Consumer<List<TraceEvent>> drop) {
        this.drop = drop;
        this.server = server;
        this.clock = clock;
        this.log = log;
    }

    long now() {
        return clock.millis();
    }

    /** A message whose properties make no sense has its number still, and passes as it would without a trace. */
    static TracedMessage describe(Message message) {
        var id = MessageMapper.shownId(message, message.getMessageID()).value();
        try {
            return new TracedMessage(
                    id,
                    MessageMapper.sentId(message),
                    MessageMapper.producedMillis(message),
                    Objects.toString(message.getObjectProperty(TRACE_PARENT), ""));
        } catch (RuntimeException unreadable) {
            return new TracedMessage(id, "", 0, "");
        }
    }

    /** The message is about to be stored, perhaps by a transaction of millions. */
    void arrives(long message, List<TraceEvent> events) {
        if (arriving.size() < TraceLog.WAITING_MAX) {
            arriving.put(message, events);
        } else {
            drop.accept(events);
        }
    }

    boolean isArriving(long message) {
        return !arriving.isEmpty() && arriving.containsKey(message);
    }

    /** It is durable. Who gets the message may learn that before who stored it does, and says so first. */
    void arrived(long message) {
        arriving.computeIfPresent(message, (id, events) -> {
            events.forEach(event -> log.accept(event.stage() == Stage.STORED ? event.at(now()) : event));
            return null;
        });
    }

    void neverArrives(long message) {
        arriving.remove(message);
    }

    void record(TraceEvent event) {
        log.accept(event.at(now()));
    }

    /** Runs one of the two when the transaction has ended; without one, when all that this thread has stored is durable, or cannot be. */
    void whenDurable(@Nullable Transaction tx, Runnable done, Runnable undone) {
        if (tx != null && tx.getState() != Transaction.State.COMMITTED) {
            tx.addOperation(new TransactionOperationAbstract() {
                @Override
                public void afterCommit(Transaction committed) {
                    done.run();
                }

                @Override
                public void afterRollback(Transaction rolledBack) {
                    undone.run();
                }
            });
            return;
        }
        server.getStorageManager().afterCompleteOperations(new IOCallback() {
            @Override
            public void done() {
                done.run();
            }

            @Override
            public void onError(int code, String text) {
                undone.run();
            }
        });
    }
}
