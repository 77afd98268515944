/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import io.quorummq.core.artemis.storage.commit.AfterCommit;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TraceStage;
import io.quorummq.core.trace.TracedMessage;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** Creates trace events and records each one once the change that it describes is durable. */
final class TraceRecorder {

    private static final SimpleString TRACE_PARENT = SimpleString.of(MessageMetadata.TRACEPARENT);
    private static final SimpleString TRACE_STATE = SimpleString.of(MessageMetadata.TRACESTATE);

    private final ActiveMQServer server;
    private final InstantSource clock;
    private final Consumer<TraceEvent> log;
    private final Consumer<List<TraceEvent>> drop;

    /** The pending events of messages that are being stored, keyed by message ID. */
    private final Map<Long, List<TraceEvent>> arriving = new ConcurrentHashMap<>();

    TraceRecorder(
            ActiveMQServer server, InstantSource clock, Consumer<TraceEvent> log, Consumer<List<TraceEvent>> drop) {
        this.drop = drop;
        this.server = server;
        this.clock = clock;
        this.log = log;
    }

    long now() {
        return clock.millis();
    }

    /**
     * Describes a message for the trace. If its properties are unreadable, only its ID is used, and the message is
     * processed as it would be without tracing.
     */
    static TracedMessage describe(Message message) {
        var id = MessageMapper.visibleId(message, message.getMessageID()).value();
        try {
            return new TracedMessage(
                    id,
                    MessageMapper.sentId(message),
                    MessageMapper.producedMillis(message),
                    Objects.toString(message.getObjectProperty(TRACE_PARENT), ""),
                    Objects.toString(message.getObjectProperty(TRACE_STATE), ""));
        } catch (RuntimeException unreadable) {
            return new TracedMessage(id, "", 0);
        }
    }

    /**
     * Holds the events of a message that is about to be stored. The number of held messages is limited, because a
     * transaction may contain millions.
     */
    void beforeStore(long message, List<TraceEvent> events) {
        if (arriving.size() < TraceLog.WAITING_MAX) {
            arriving.put(message, events);
        } else {
            drop.accept(events);
        }
    }

    boolean isBeingStored(long message) {
        return !arriving.isEmpty() && arriving.containsKey(message);
    }

    /**
     * Records the pending events of a message that is now durable. The delivering thread may learn this before the
     * storing thread does, so it calls this method before recording its own event.
     */
    void stored(long message) {
        arriving.computeIfPresent(message, (id, events) -> {
            events.forEach(event -> log.accept(event.stage() == TraceStage.STORED ? event.withTime(now()) : event));
            return null;
        });
    }

    void storeAborted(long message) {
        arriving.remove(message);
    }

    void record(TraceEvent event) {
        log.accept(event.withTime(now()));
    }

    /**
     * Works like {@link AfterCommit#run}.
     */
    void whenDurable(@Nullable Transaction tx, Runnable done, Runnable undone) {
        AfterCommit.run(server.getStorageManager(), tx, done, undone);
    }
}
