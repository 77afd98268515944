/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.netty.util.AttributeKey;
import io.quorummq.core.artemis.message.convert.DeliveryMemory;
import io.quorummq.core.artemis.message.output.ConnectionOutput;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.memory.SocketMemory;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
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

    private final ActiveMQServer server;
    private final RejectionRecorder rejections;
    private final SocketMemory memory;
    private final long backlogBytesMax;
    private final AtomicLong largestBacklogBytes = new AtomicLong();
    private Map<ConnectionOutput, Sample> samples = Map.of();

    /** Stands in for a queue of another shard. */
    public interface RemoteBacklog {
        CompletableFuture<Backlog> measureBacklog();
    }

    /** The state of a connection at one check. It is closed for what it has left untouched between two checks. */
    private record Sample(long outputProgress, Map<Queue, CompletableFuture<Backlog>> backlogs) {}

    StalledConnections(ActiveMQServer server, ResourceLimits limits, RejectionRecorder rejections) {
        this.server = server;
        this.rejections = rejections;
        this.memory = new SocketMemory(
                ResourceLimit.UNSENT_BYTES.key(), limits.max(ResourceLimit.UNSENT_BYTES), System::nanoTime);
        this.backlogBytesMax = limits.max(ResourceLimit.STALLED_BACKLOG_BYTES);
    }

    void start() {
        BackgroundTasks.every(server.getScheduledPool(), MEMORY_INTERVAL, memory::review);
        BackgroundTasks.every(server.getScheduledPool(), ConnectionOutput.STALL_MAX, this::checkBacklogs);
    }

    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        var _ = outputOf(connection);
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

    /** Leaves out the consumers that wait for the broker's memory, because they have not caused their backlog. */
    synchronized void checkBacklogs() {
        var earlier = samples;
        var current = new HashMap<ConnectionOutput, Sample>();
        for (var session : server.getSessions()) {
            var output = ConnectionOutput.of(session.getRemotingConnection().getTransportConnection());
            if (output == null || output.isMemoryAwaited()) {
                continue;
            }
            for (var consumer : session.getServerConsumers()) {
                if (!consumer.isBrowseOnly()
                        && endsWithItsConsumers(consumer.getQueue(), output)
                        && !DeliveryMemory.isInLineForConversion(consumer)) {
                    current.computeIfAbsent(output, first -> new Sample(first.progress(), new HashMap<>()))
                            .backlogs()
                            .computeIfAbsent(consumer.getQueue(), StalledConnections::measure);
                }
            }
        }
        samples = current;
        largestBacklogBytes.set(0);
        current.forEach((output, sample) -> {
            var before = earlier.get(output);
            if (before != null && before.outputProgress() == sample.outputProgress()) {
                checkBacklog(output, before, sample);
            }
        });
    }

    private static CompletableFuture<Backlog> measure(Queue queue) {
        return queue instanceof RemoteBacklog remote
                ? remote.measureBacklog().exceptionally(unavailable -> Backlog.NONE)
                : CompletableFuture.completedFuture(Backlog.of(queue));
    }

    private void checkBacklog(ConnectionOutput output, Sample before, Sample now) {
        var total = CompletableFuture.completedFuture(0L);
        for (var queue : now.backlogs().entrySet()) {
            var measured = before.backlogs().get(queue.getKey());
            var earlier = measured == null ? Backlog.NONE : measured.getNow(Backlog.NONE);
            total = total.thenCombine(queue.getValue(), (sum, backlog) -> sum + backlog.untouchedSince(earlier));
        }
        BackgroundTasks.whenDone(total, (bytes, never) -> {
            largestBacklogBytes.accumulateAndGet(bytes, Math::max);
            if (bytes > backlogBytesMax) {
                rejections.recordClosure(ResourceLimit.STALLED_BACKLOG_BYTES, output.clientAddress(), bytes);
                output.abort();
            }
        });
    }

    /** Closing the consumer of any other queue would free nothing. */
    private static boolean endsWithItsConsumers(Queue queue, ConnectionOutput output) {
        var isSessionTransient = output.channel().attr(IS_SESSION_TRANSIENT).get();
        return queue.isTemporary()
                || (queue.getRoutingType() == RoutingType.MULTICAST
                        && (!queue.isDurable() || (isSessionTransient != null && isSessionTransient.getAsBoolean())));
    }
}
