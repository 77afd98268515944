/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.artemis.message.output.ConnectionOutput;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.memory.SocketMemory;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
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
    private static final Duration MEMORY_INTERVAL = Duration.ofMillis(200);
    private static final Duration BACKLOG_INTERVAL = Duration.ofSeconds(2);

    private final ActiveMQServer server;
    private final RejectionRecorder rejections;
    private final SocketMemory memory;
    private final long backlogBytesMax;
    private volatile long largestBacklogBytes;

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
        return largestBacklogBytes;
    }

    private void checkBacklogs() {
        var queues = new HashMap<ConnectionOutput, Set<Queue>>();
        for (var session : server.getSessions()) {
            var output = ConnectionOutput.of(session.getRemotingConnection().getTransportConnection());
            if (output != null && output.stalledFor().compareTo(ConnectionOutput.STALL_MAX) >= 0) {
                session.getServerConsumers().stream()
                        .map(ServerConsumer::getQueue)
                        .filter(StalledConnections::endsWithItsConsumers)
                        .forEach(queues.computeIfAbsent(output, first -> new HashSet<>())::add);
            }
        }
        var largest = 0L;
        for (var ofConnection : queues.entrySet()) {
            var bytes = ofConnection.getValue().stream()
                    .mapToLong(Queue::getPersistentSize)
                    .sum();
            largest = Math.max(largest, bytes);
            if (bytes > backlogBytesMax) {
                var output = ofConnection.getKey();
                var unused = rejections.reject(
                        ResourceLimit.STALLED_BACKLOG_BYTES,
                        "and closed the connection from " + output.clientAddress() + ", for which " + bytes
                                + " bytes wait");
                output.abort();
            }
        }
        largestBacklogBytes = largest;
    }

    /** Closing the consumer of any other queue would free nothing. */
    private static boolean endsWithItsConsumers(Queue queue) {
        return !queue.isDurable() && (queue.isTemporary() || queue.getRoutingType() == RoutingType.MULTICAST);
    }
}
