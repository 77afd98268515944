/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.netty.util.AttributeKey;
import io.quorummq.core.artemis.message.output.ConnectionOutput;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.memory.SocketMemory;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Limits what the clients that stop reading cost an engine: the memory of their unsent data, and the disk space of the queues
 * that exist only for them.
 */
public final class StalledConnections implements ActiveMQServerConnectionPlugin {
    /** Tells whether the subscriptions of a connection end with it, although their queues are durable. */
    public static final AttributeKey<BooleanSupplier> IS_SESSION_TRANSIENT =
            AttributeKey.valueOf(StalledConnections.class, "transient");

    private static final Duration MEMORY_INTERVAL = Duration.ofMillis(200);
    private static final Duration BACKLOG_INTERVAL = Duration.ofSeconds(2);

    private final ActiveMQServer server;
    private final RejectionRecorder rejections;
    private final SocketMemory memory;
    private final long backlogBytesMax;
    private final AtomicLong largestBacklogBytes = new AtomicLong();

    /** Stands in for a queue of another shard. */
    public interface RemoteBacklog {
        CompletableFuture<Long> measureBacklog();
    }

    StalledConnections(ActiveMQServer server, ResourceLimits limits, RejectionRecorder rejections) {
        this.server = server;
        this.rejections = rejections;
        this.memory = new SocketMemory(
                ResourceLimit.UNSENT_BYTES.key(), limits.max(ResourceLimit.UNSENT_BYTES), System::nanoTime);
        this.backlogBytesMax = limits.max(ResourceLimit.STALLED_BACKLOG_BYTES);
    }

    void start() {
        BackgroundTasks.every(server.getScheduledPool(), MEMORY_INTERVAL, memory::review);
        BackgroundTasks.every(server.getScheduledPool(), BACKLOG_INTERVAL, this::checkBacklogs);
    }

    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        var unused = outputOf(connection);
    }

    /** Returns the output of a connection, or null if it has no socket. */
    public @Nullable ConnectionOutput outputOf(RemotingConnection connection) {
        return ConnectionOutput.install(connection, memory);
    }

    SocketMemory memory() {
        return memory;
    }

    long largestBacklogBytes() {
        return largestBacklogBytes.get();
    }

    private void checkBacklogs() {
        var queues = new HashMap<ConnectionOutput, Set<Queue>>();
        for (var session : server.getSessions()) {
            var output = ConnectionOutput.of(session.getRemotingConnection().getTransportConnection());
            if (output != null && isStalled(output)) {
                session.getServerConsumers().stream()
                        .map(ServerConsumer::getQueue)
                        .filter(queue -> endsWithItsConsumers(queue, output))
                        .forEach(queues.computeIfAbsent(output, first -> new HashSet<>())::add);
            }
        }
        largestBacklogBytes.set(0);
        queues.forEach(this::checkBacklog);
    }

    private void checkBacklog(ConnectionOutput output, Set<Queue> queues) {
        var total = CompletableFuture.completedFuture(0L);
        for (var queue : queues) {
            var bytes = queue instanceof RemoteBacklog remote
                    ? remote.measureBacklog().exceptionally(unavailable -> 0L)
                    : CompletableFuture.completedFuture(queue.getPersistentSize());
            total = total.thenCombine(bytes, Long::sum);
        }
        BackgroundTasks.whenDone(total, (bytes, never) -> {
            largestBacklogBytes.accumulateAndGet(bytes, Math::max);
            if (bytes > backlogBytesMax && isStalled(output)) {
                rejections.recordClosure(ResourceLimit.STALLED_BACKLOG_BYTES, output.clientAddress(), bytes);
                output.abort();
            }
        });
    }

    private static boolean isStalled(ConnectionOutput output) {
        return output.stalledFor().compareTo(ConnectionOutput.STALL_MAX) >= 0;
    }

    /** Closing the consumer of any other queue would free nothing. */
    private static boolean endsWithItsConsumers(Queue queue, ConnectionOutput output) {
        var isSessionTransient = output.channel().attr(IS_SESSION_TRANSIENT).get();
        return queue.isTemporary()
                || (queue.getRoutingType() == RoutingType.MULTICAST
                        && (!queue.isDurable() || (isSessionTransient != null && isSessionTransient.getAsBoolean())));
    }
}
