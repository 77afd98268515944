/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.feature.remote.RemoteCheckBacks;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.send.ProducerRulesPlugin;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.queue.BrokerClosedException;
import io.quorummq.core.queue.HalfMessages;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the half messages (transactional messages that await a commit or rollback) of all queues, and runs the
 * check-backs that ask their producers for the decision.
 */
public final class HalfMessageEngine implements RemoteCheckBacks.Receiver, ActiveMQServerQueuePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(HalfMessageEngine.class);
    private static final long LOOK_MILLIS = 250;

    /** Half messages may use one eighth of the heap. */
    private static final int HEAP_DIVISOR = 8;

    private final ActiveMQServer server;
    private final EngineContext context;
    private final SendPolicy policy;
    private final JmsHalfMessageHandler jms;
    private final HalfMessageMemory memory;
    private final Predicate<String> managers;
    private final Map<Long, HalfMessageQueue> queues = new ConcurrentHashMap<>();
    private final Map<Long, HalfMessage> loaded = new LinkedHashMap<>();
    private boolean isServing;
    private volatile boolean isClosed;
    private @Nullable ScheduledFuture<?> next;

    /**
     * Creates the engine part.
     *
     * @param managers whether the credential with a given id may commit or roll back the half messages of other
     *     producers
     */
    public HalfMessageEngine(
            ActiveMQServer server,
            EngineContext context,
            SendPolicy policy,
            DeferredResponses answers,
            Predicate<String> managers) {
        this.managers = managers;
        this.server = server;
        this.context = context;
        this.memory = new HalfMessageMemory(context.budget().heapBytes() / HEAP_DIVISOR);
        this.policy = policy;
        this.jms = new JmsHalfMessageHandler(
                server,
                new ProducerRulesPlugin(server, context.queues(), policy, context.clock(), context.level()),
                answers,
                this::queueOf);
    }

    /** Returns the interface through which CMQ callers use the queue's half messages. */
    public HalfMessages of(GateQueue queue) {
        return queueOf(queue);
    }

    /** Returns the handler for half messages from producers of other protocols. */
    public JmsHalfMessageHandler jms() {
        return jms;
    }

    private HalfMessageQueue queueOf(GateQueue queue) {
        var halfMessages = queues.computeIfAbsent(
                queue.getID(),
                id -> new HalfMessageQueue(server, queue, policy, memory, context.clock(), context.drops(), managers));
        if (isClosed) {
            halfMessages.endPolls(new BrokerClosedException());
        }
        scheduleCheckBacks();
        return halfMessages;
    }

    @Override
    public Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of(
                HalfMessageJournal.MESSAGE,
                record -> loaded.put(record.id, HalfMessageJournal.read(record)),
                HalfMessageJournal.ASKED,
                record -> Optional.ofNullable(loaded.get(record.id))
                        .ifPresent(half -> HalfMessageJournal.readCheckBack(record, half)));
    }

    @Override
    public void load() {
        for (var half : loaded.values()) {
            context.queues()
                    .find(half.queueId)
                    .ifPresentOrElse(queue -> queueOf(queue).add(half), () -> dropOrphan(half));
        }
        loaded.clear();
    }

    private void dropOrphan(HalfMessage half) {
        try {
            server.getStorageManager().deleteMapRecord(half.id, false);
        } catch (Exception e) {
            LOG.warn("Failed to delete half message {} of a deleted queue; will retry at the next start", half.id, e);
        }
    }

    @Override
    public synchronized void start() {
        isServing = true;
        scheduleCheckBacks();
    }

    /** Starts the periodic check-backs, but only once half messages are in use. */
    private synchronized void scheduleCheckBacks() {
        if (isServing && !context.isPaused() && next == null && !queues.isEmpty()) {
            next = server.getScheduledPool()
                    .scheduleWithFixedDelay(this::runCheckBacks, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void runCheckBacks() {
        for (var entry : queues.entrySet()) {
            try {
                if (context.queues()
                        .find(entry.getKey())
                        .filter(queue ->
                                context.isPausedFor(queue.rules().tenant().name()))
                        .isEmpty()) {
                    entry.getValue()
                            .runCheckBacks(context.part(RemoteEngine.class).checkBacks());
                }
            } catch (RuntimeException e) {
                if (server.isStarted()) {
                    LOG.warn(
                            "Failed to run check-backs for half messages, which ask producers to commit or roll back; will retry",
                            e);
                }
            }
        }
    }

    @Override
    public boolean receive(RemoteCheckBacks.Batch batch) throws Exception {
        var replyQueues = new ReplyQueues(server);
        var replies = replyQueues.find(new HalfMessage.Sender(batch.account(), batch.replyTo(), ""));
        if (replies.isPresent()) {
            for (var key : batch.keys()) {
                replyQueues.send(replies.get(), batch.queue(), key, null);
            }
        }
        return replies.isPresent();
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        var halfMessages = queues.remove(queue.getID());
        if (halfMessages != null) {
            halfMessages.endPolls(CmqError.QUEUE_NOT_FOUND.because("queueName", queue.getName()));
            halfMessages.delete();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        synchronized (this) {
            isServing = false;
            if (next != null) {
                next.cancel(false);
            }
        }
        queues.values().forEach(queue -> queue.endPolls(new BrokerClosedException()));
    }
}
