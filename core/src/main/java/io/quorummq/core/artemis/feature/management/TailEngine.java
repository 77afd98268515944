/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Audit;
import io.quorummq.core.CmqError;
import io.quorummq.core.Permission;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.commit.AfterCommit;
import io.quorummq.core.management.TailPage;
import io.quorummq.core.management.TailRequest;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.queue.BrokerClosedException;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows viewers the messages that arrive in a queue or topic. While somebody watches, a send leaves a copy in a
 * {@link TailBuffer}; selecting and rendering happen on another thread. Nothing is stored.
 */
public final class TailEngine implements EnginePart, SendStep {
    private static final Logger LOG = LoggerFactory.getLogger(TailEngine.class);

    /** Keeps one tenant from making the buffers of the others too small. */
    private static final int WATCHED_PER_TENANT_MAX = 32;

    /** How long a buffer outlasts the start of its last request. This is twice the longest wait. */
    private static final Duration IDLE_MAX = Duration.ofMinutes(1);

    private final ActiveMQServer server;
    private final LongSupplier nanoTime;

    /** The limit for all buffers together, and again for the copies of uncommitted messages. */
    private final long bytesMax;

    private final AtomicLong uncommittedBytes = new AtomicLong();
    private final Set<TailPoll> polls = ConcurrentHashMap.newKeySet();

    /** By the ID of the queue or the address of the topic. Replaced as a whole, so that senders need no lock. */
    private volatile Map<Object, Watch> watched = Map.of();

    private @Nullable Executor thread;
    private boolean isClosed;

    private record Watch(TailBuffer buffer, TenantName tenant, AtomicLong usedNanos) {}

    /** A message that is about to be stored. It is null if it could not be copied. */
    private record Arrival(
            List<TailBuffer> buffers, @Nullable TailedMessage message) {}

    public TailEngine(ActiveMQServer server, MemoryBudget budget, LongSupplier nanoTime) {
        this.server = server;
        this.nanoTime = nanoTime;
        this.bytesMax = budget.bytes(MemoryBudget.Share.TAILS) / 2;
    }

    @Override
    public void start() {
        BackgroundTasks.every(server.getScheduledPool(), IDLE_MAX.dividedBy(6), this::dropIdleBuffers);
    }

    CompletableFuture<TailPage> ofQueue(OperatorAccess operator, String name, TailRequest request) {
        var queue = operator.queue("queueName", name, Permission.BROWSE);
        return poll(operator, queue.getID(), queue.getAddress(), "TailQueue queueName=" + name, request);
    }

    CompletableFuture<TailPage> ofTopic(OperatorAccess operator, String name, TailRequest request) {
        var address = SimpleString.of(name);
        if (!operator.isInTenant(address)) {
            throw CmqError.TOPIC_NOT_FOUND.because("topicName", name);
        }
        operator.require("topicName", name, Permission.BROWSE, address);
        return poll(operator, address, address, "TailTopic topicName=" + name, request);
    }

    private CompletableFuture<TailPage> poll(
            OperatorAccess operator, Object key, SimpleString address, String audited, TailRequest request) {
        var selector = MessageSelector.filterOf("selector", request.selector()).orElse(null);
        TailBuffer.check(request.cursor());
        var buffer = watch(key, operator.tenants().owners().of(address.toString()));
        var position = buffer.positionOf(request.cursor());
        if (position.isEmpty()) {
            var cursor = buffer.cursorAtEnd();
            Audit.log(operator.userId(), audited + (selector == null ? "" : " selector=" + request.selector()));
            return CompletableFuture.completedFuture(
                    new TailPage(List.of(), 0, !request.cursor().isEmpty(), cursor));
        }
        synchronized (this) {
            requireOpen();
            if (thread == null) {
                thread = server.getExecutorFactory().getExecutor();
            }
            var poll = new TailPoll(buffer, position.getAsLong(), request, selector, thread);
            var result = poll.start(server.getScheduledPool());
            polls.add(poll);
            BackgroundTasks.whenDone(result, (page, failure) -> polls.remove(poll));
            return result;
        }
    }

    private synchronized TailBuffer watch(Object key, TenantName tenant) {
        requireOpen();
        var watch = watched.get(key);
        if (watch == null) {
            if (watched.values().stream()
                            .filter(other -> other.tenant().equals(tenant))
                            .count()
                    >= WATCHED_PER_TENANT_MAX) {
                throw CmqError.INTERFACE_FREQUENCY.because(
                        "tailed queues and topics",
                        WATCHED_PER_TENANT_MAX + 1,
                        "at most " + WATCHED_PER_TENANT_MAX + " for a tenant on one shard");
            }
            watch = new Watch(new TailBuffer(() -> bytesMax / Math.max(1, watched.size())), tenant, new AtomicLong());
            var more = new HashMap<>(watched);
            more.put(key, watch);
            watched = more;
            more.values().forEach(other -> other.buffer().trim());
        }
        watch.usedNanos().set(nanoTime.getAsLong());
        return watch.buffer();
    }

    private void requireOpen() {
        if (isClosed) {
            throw new BrokerClosedException();
        }
    }

    private synchronized void dropIdleBuffers() {
        var used = new HashMap<>(watched);
        used.values().removeIf(watch -> nanoTime.getAsLong() - watch.usedNanos().get() > IDLE_MAX.toNanos());
        watched = used;
    }

    @Override
    public void beforeStore(Message message, RoutingContext context) {
        var watches = watched;
        if (watches.isEmpty()) {
            return;
        }
        var queues = MessageRouter.queuesOf(context);
        var buffers = new ArrayList<TailBuffer>();
        for (var queue : queues) {
            var watch = watches.get(queue.getID());
            if (watch != null
                    && !(queue.getPagingStore() instanceof EnginePagingStore pages && pages.dropsMessages())) {
                buffers.add(watch.buffer());
            }
        }
        var ofTopic = watches.get(context.getAddress(message));
        if (ofTopic != null && isPublish(message, context, queues)) {
            buffers.add(ofTopic.buffer());
        }
        if (!buffers.isEmpty()) {
            message.setUserContext(Arrival.class, new Arrival(buffers, copyOf(message)));
        }
    }

    private boolean isPublish(Message message, RoutingContext context, List<Queue> queues) {
        return context.getRoutingType() != RoutingType.ANYCAST
                && queues.stream().noneMatch(queue -> queue.getRoutingType() == RoutingType.ANYCAST)
                && !MessageRouter.of(server).routingOf(message, context).namesQueue();
    }

    private @Nullable TailedMessage copyOf(Message message) {
        try {
            return uncommittedBytes.get() < bytesMax ? new TailedMessage(message) : null;
        } catch (ActiveMQException | RuntimeException e) {
            LOG.debug("Failed to copy message {} for a tail; it counts as missed", message.getMessageID(), e);
            return null;
        }
    }

    /** The result does not matter: a topic whose subscriptions all copy its messages has no queue of its own. */
    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) {
        if (watched.isEmpty() || !(message.getUserContext(Arrival.class) instanceof Arrival(var buffers, var copy))) {
            return;
        }
        message.setUserContext(Arrival.class, null);
        var bytes = copy == null ? 0 : copy.bytes();
        uncommittedBytes.addAndGet(bytes);
        Runnable release = () -> uncommittedBytes.addAndGet(-bytes);
        Runnable show = () -> {
            release.run();
            buffers.forEach(buffer -> buffer.add(copy));
        };
        AfterCommit.run(server.getStorageManager(), context.getTransaction(), show, release);
    }

    /** Sends the waiting viewers to the next leader. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            watched = Map.of();
        }
        polls.forEach(TailPoll::abort);
    }
}
