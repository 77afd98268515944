/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import io.quorummq.core.Accounts;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.trace.TraceDestination;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TracePage;
import io.quorummq.core.trace.TraceQuery;
import io.quorummq.core.trace.TraceStage;
import io.quorummq.core.trace.Traces;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the message traces of all queues and topics. A trace records the events in a message's life, such as its
 * send, deliveries and deletion.
 */
public final class TraceEngine implements SendStep.Provider, Traces {
    private static final Duration WRITE_PAUSE = Duration.ofSeconds(1);

    private final ActiveMQServer server;
    private final Supplier<SequentialFileFactory> files;
    private final TracedTopics topics;
    private final TraceSettings settings;
    private final InstantSource clock;

    private final TraceRecorder recorder;
    private volatile @Nullable TraceLog log;
    private @Nullable TraceSpanExporter spans;
    private @Nullable ScheduledFuture<?> writes;

    /**
     * Creates the engine part.
     *
     * @param files supplies the factory for trace files when the engine loads
     */
    public TraceEngine(
            ActiveMQServer server,
            Supplier<SequentialFileFactory> files,
            TracedTopics topics,
            TraceSettings settings,
            InstantSource clock) {
        this.server = server;
        this.files = files;
        this.topics = topics;
        this.settings = settings;
        this.clock = clock;
        this.recorder = new TraceRecorder(
                server, clock, this::add, events -> Objects.requireNonNull(log).drop(events));
    }

    /** Creates the trace for a new queue. The supplier reports whether the queue's own attributes enable tracing. */
    public QueueTrace traceOf(Queue queue, BooleanSupplier hasAttribute) {
        return new QueueTrace(queue, hasAttribute, this);
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(new TracePlugin(this, MessageRouter.of(server)));
    }

    @Override
    public SendStep sendStep() {
        return new TracePlugin(this, MessageRouter.of(server));
    }

    @Override
    public void load() {
        try {
            log = new TraceLog(
                    new TraceSegments(files.get(), settings),
                    this::export,
                    server.getPagingManager()::isDiskFull,
                    server.getExecutorFactory().getExecutor(),
                    clock);
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to list the message trace files; the broker cannot start on this node", e);
        }
    }

    @Override
    public void start() {
        writes = server.getScheduledPool()
                .scheduleWithFixedDelay(
                        Objects.requireNonNull(log)::writeSoon,
                        WRITE_PAUSE.toMillis(),
                        WRITE_PAUSE.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    /**
     * Adds an event to the log. Events that occur while the journal is replayed are ignored, because they were recorded
     * before.
     */
    private void add(TraceEvent event) {
        var loaded = log;
        if (loaded != null) {
            loaded.add(event);
        }
    }

    /**
     * Exports an event. The exporter is created for the first event rather than at startup, when clients are waiting
     * for a new leader.
     */
    private void export(TraceEvent event) {
        if (settings.endpoint().isPresent()) {
            if (spans == null) {
                spans = new TraceSpanExporter(
                        settings.endpoint().get(),
                        settings.headers(),
                        server.getNodeID().toString());
            }
            spans.add(event);
        }
    }

    @Override
    public CompletionStage<TracePage> find(TraceDestination destination, TraceQuery query) {
        return Objects.requireNonNull(log)
                .find(
                        destination,
                        query.notBefore(clock.millis() - settings.retention().toMillis()));
    }

    @Override
    public <T> T onBehalfOf(String account, Supplier<T> work) {
        TraceClientContext.enter(() -> Accounts.idOf(account) + " by CMQ");
        try {
            return work.get();
        } finally {
            TraceClientContext.leave();
        }
    }

    /** Traces a message that ends outside a queue, for the queue that it was meant for or else for its topic. */
    public void dropped(
            MessageEnd reason, SimpleString address, @Nullable Queue queue, Message message, @Nullable Transaction tx) {
        var trace = queue instanceof TraceableQueue traced ? traced.trace() : null;
        if (trace == null ? !topics.isTraced(address) : !trace.isOn()) {
            return;
        }
        var stage = reason == MessageEnd.RETENTION ? TraceStage.EXPIRED : TraceStage.DELETED;
        var described = TraceRecorder.describe(message);
        var event = trace == null
                ? new TraceEvent(
                        recorder.now(),
                        stage,
                        TraceDestination.topic(address.toString()),
                        "",
                        described,
                        "",
                        reason.description())
                : trace.event(stage, described, "", reason.description());
        var id = message.getMessageID();
        recorder.whenDurable(
                tx,
                () -> {
                    recorder.stored(id);
                    recorder.record(event);
                },
                () -> {});
    }

    TraceRecorder recorder() {
        return recorder;
    }

    TracedTopics topics() {
        return topics;
    }

    String nameOf(ServerConsumer consumer) {
        return TraceClientContext.nameOf(server.getSessionByID(consumer.getSessionID()));
    }

    @Override
    public void close() {
        if (writes != null) {
            writes.cancel(false);
        }
        Optional.ofNullable(log).ifPresent(TraceLog::close);
        if (spans != null) {
            spans.close();
        }
    }
}
