/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A fault that pauses all consumers until the backlog exceeds the nodes' heaps, and checks that its disk space is
 * reclaimed after it has been drained.
 */
final class BacklogFault implements Fault {
    /** The nodes need some free disk space for themselves, and reject sends when it runs low. */
    private static final long FREE_BYTES_MIN = 420L << 20;

    private static final Duration DRAINED_MAX = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int BALLAST_MEGABYTES = 16;
    private static final int BALLAST_MEGABYTES_MAX = 1024;
    private static final double LEFT_SHARE_MAX = 0.05;
    private static final double LEFT_MIN = 2000;
    private static final int QUEUES_PER_PAGE = 50;

    private final Duration max;

    /** Creates the fault. The backlog grows for the given time, or until the disks are nearly full. */
    BacklogFault(Duration max) {
        this.max = max;
    }

    @Override
    public String name() {
        return "backlog";
    }

    @Override
    public String description() {
        return "consumers pause until the backlog is much larger than the nodes' heaps";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public boolean targetsAnyShard() {
        return false;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var pids = new HashMap<LocalNode, Long>();
        for (var node : context.cluster().nodes()) {
            pids.put(node, node.pid());
        }
        var disks = DiskUsageSnapshot.of(context);
        var waiting = queuedMessages(context);
        var sent = context.acknowledged();
        context.pauseConsumers();
        int ballast;
        try {
            ballast = buildBacklog(context);
        } finally {
            context.resumeConsumers();
        }
        var queued = context.acknowledged() - sent;
        context.note("%d sends and %d MB of filler messages accumulated while consumers were paused"
                .formatted(queued, ballast));
        var left = waiting + Math.max(LEFT_MIN, queued * LEFT_SHARE_MAX);
        FaultWaits.until(
                context, DRAINED_MAX, "the backlog has not been drained", () -> queuedMessages(context) <= left);
        requireSameProcesses(pids);
        disks.awaitReclaimed(context);
    }

    /**
     * Adds filler messages, because the regular load would take too long to exceed a heap. Returns the megabytes added.
     */
    private int buildBacklog(FaultContext context) throws Exception {
        var added = 0;
        try (var ballast = FillerQueue.create(context)) {
            var end = System.nanoTime() + max.toNanos();
            while (System.nanoTime() < end && hasDiskSpace(context)) {
                if (added < BALLAST_MEGABYTES_MAX) {
                    ballast.add(BALLAST_MEGABYTES);
                    added += BALLAST_MEGABYTES;
                } else {
                    context.pause(POLL);
                }
            }
        }
        return added;
    }

    /** Counts again if a call fails, because a concurrent fault may stop the leader or delete a listed queue. */
    private static long queuedMessages(FaultContext context) throws Exception {
        var messages = new AtomicLong();
        try (var admin = new QueueAdmin(context)) {
            admin.await("the queues have not been counted", _ -> {
                messages.set(countMessages(admin));
                return true;
            });
        }
        return messages.get();
    }

    private static long countMessages(QueueAdmin admin) throws Exception {
        var messages = 0L;
        for (var offset = 0; ; offset += QUEUES_PER_PAGE) {
            var page = admin.cmq().listQueue("", offset, QUEUES_PER_PAGE).get().queues();
            for (var entry : page) {
                messages += admin.messagesIn(entry.queueName());
            }
            if (page.size() < QUEUES_PER_PAGE) {
                return messages;
            }
        }
    }

    private static boolean hasDiskSpace(FaultContext context) {
        return context.cluster().nodes().stream()
                .allMatch(node -> node.data().toFile().getUsableSpace() > FREE_BYTES_MIN);
    }

    private static void requireSameProcesses(Map<LocalNode, Long> pids) {
        pids.forEach((node, pid) -> {
            if (!node.isAlive() || node.pid() != pid) {
                throw new FaultFailure("%s exited under a backlog:%n%s".formatted(node.label(), node.recentOutput()));
            }
        });
    }
}
