/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/**
 * A fault that builds a backlog across many queues, kills the leader and then all nodes, and drains all queues at once.
 * It reports the live heap of the nodes at each step.
 */
final class ManyQueuesFault implements Fault {
    private static final int PRODUCER_CONNECTIONS = 4;
    private static final int CONSUMERS_PER_CONNECTION_MAX = 100;
    private static final List<Integer> HEAP_REPORT_PERCENTS = List.of(10, 50, 90);

    /** A new leader has to open the whole backlog. */
    private static final Duration RECOVERY_MAX = Duration.ofMinutes(10);

    private final BacklogSize size;

    ManyQueuesFault(BacklogSize size) {
        this.size = size;
    }

    @Override
    public String name() {
        return "many-queues";
    }

    @Override
    public String description() {
        return "a backlog builds up in many queues; the leader is killed, then all nodes, and all queues are"
                + " drained at once";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public long backlogBytes() {
        return size.bytes();
    }

    @Override
    public boolean targetsAnyShard() {
        return false;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        requireDiskSpace(context);
        var disks = DiskUsageSnapshot.of(context);
        var queues = BacklogQueue.allOf(size, context.random());
        context.note("%d queues of %d messages with bodies of %s bytes, %d MB in total"
                .formatted(size.queues(), size.messagesPerQueue(), size.bodyBytes(), size.bytes() >> 20));
        context.markDisruption();
        fill(context, queues);
        context.awaitService();
        reportHeap(context, "with the backlog");

        killLeader(context);
        reportHeap(context, "after the leader was killed");
        killAll(context);
        reportHeap(context, "after all nodes were killed");

        try (var admin = new QueueAdmin(context)) {
            context.markDisruption();
            drain(context, admin, queues);
            context.awaitService();
            admin.deleteAll(queues.stream().map(BacklogQueue::name).toList());
        }
        new GatewayCheck(context).requireAllServe();
        disks.awaitReclaimed(context);
    }

    private void requireDiskSpace(FaultContext context) throws IOException {
        var needed = new HashMap<FileStore, Long>();
        for (var node : context.cluster().nodes()) {
            var disk = Files.getFileStore(node.data());
            var bytes = needed.merge(disk, size.bytes(), Long::sum);
            if (bytes > disk.getUsableSpace()) {
                throw new FaultFailure("the backlog needs at least %d MB on the disk of %s, but only %d MB are free"
                        .formatted(bytes >> 20, node.data(), disk.getUsableSpace() >> 20));
            }
        }
    }

    private void fill(FaultContext context, List<BacklogQueue> queues) throws Exception {
        var shares = split(queues, number -> number % PRODUCER_CONNECTIONS);
        new BacklogPhase(context, queues, "sent", BacklogQueue::confirmed)
                .run(
                        (clients, nodes) -> shares.forEach(share -> {
                            var protocol = JmsProtocol.alternating(share.get(0).number());
                            var node = nodes.next();
                            clients.start(
                                    () -> protocol.connect(context.cluster(), node),
                                    new BacklogProducer(clients, share, size));
                        }),
                        () -> true);
    }

    private static void killLeader(FaultContext context) throws Exception {
        var leader = context.cluster().awaitLeader(FaultWaits.RECOVERY_MAX);
        context.note("killing the leader " + leader.label());
        context.markDisruption();
        leader.kill();
        var survivors = context.cluster().nodes().stream()
                .filter(node -> !node.equals(leader))
                .toList();
        FaultWaits.until(context, RECOVERY_MAX, "there is no new leader", () -> {
            survivors.forEach(LocalNode::requireAlive);
            return context.cluster().leader().isPresent();
        });
        context.awaitService();
        leader.start();
        context.cluster().awaitHealthy(RECOVERY_MAX);
    }

    private static void killAll(FaultContext context) throws Exception {
        context.note("killing all nodes");
        context.cluster().requireAlive();
        context.markDisruption();
        context.cluster().killAll();
        context.cluster().startAll();
        context.cluster().awaitHealthy(RECOVERY_MAX);
        context.awaitService();
    }

    /**
     * Drains the queues. They are assigned to connections in pairs, so that each protocol receives messages sent over
     * both protocols.
     */
    private void drain(FaultContext context, QueueAdmin admin, List<BacklogQueue> queues) throws Exception {
        var connections = Math.max(2, 1 + (queues.size() - 1) / CONSUMERS_PER_CONNECTION_MAX);
        var shares = split(queues, number -> number / 2 % connections);
        var phase = new BacklogPhase(context, queues, "received in order", BacklogQueue::received);
        var reports = new ArrayDeque<>(HEAP_REPORT_PERCENTS);
        var notEmpty = new ArrayDeque<>(queues);
        phase.run(
                (clients, nodes) -> shares.forEach(share -> {
                    var protocol = JmsProtocol.alternating(share.get(0).number() / 2);
                    var node = nodes.next();
                    clients.start(
                            () -> protocol.connect(context.cluster(), node, BacklogConsumer.prefetch(size)),
                            connection -> BacklogConsumer.startAll(clients, connection, share));
                }),
                () -> {
                    var percent = phase.percent();
                    if (reports.removeIf(due -> due <= percent)) {
                        reportHeap(context, "with " + percent + " % drained");
                    }
                    return percent == 100 && areEmpty(admin, notEmpty);
                });
    }

    /** Removes the queues that the broker reports as empty, and returns whether none is left. */
    private static boolean areEmpty(QueueAdmin admin, Deque<BacklogQueue> queues) throws InterruptedException {
        try {
            while (!queues.isEmpty() && admin.messagesIn(queues.getFirst().name()) == 0) {
                queues.removeFirst();
            }
            return queues.isEmpty();
        } catch (ExecutionException noResponse) {
            return false;
        }
    }

    private static Collection<List<BacklogQueue>> split(List<BacklogQueue> queues, IntUnaryOperator shareOfNumber) {
        return queues.stream()
                .collect(Collectors.groupingBy(queue -> shareOfNumber.applyAsInt(queue.number())))
                .values();
    }

    private static void reportHeap(FaultContext context, String when) throws InterruptedException {
        var heaps = new ArrayList<String>();
        for (var node : context.cluster().nodes()) {
            var role = node.isLeader() ? " (leader)" : "";
            heaps.add(
                    "%s%s %d MB".formatted(node.label(), role, LiveHeap.of(node).megabytes()));
        }
        context.note("live heap " + when + ": " + String.join(", ", heaps));
    }
}
