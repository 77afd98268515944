/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks, in a run of the fault-injection test, that a broker limit stops a client that
 * leaks resources such as sessions while other clients are served, and that the broker releases what was leaked.
 */
record LeakCheck(FaultContext context) {
    /** Caches may stay filled, above all the newest segments of the Raft log. */
    private static final long HEAP_SLACK_BYTES = 96L << 20;

    private static final Duration RELEASE_MAX = Duration.ofMinutes(4);

    /** Allows for the few resources that the regular load opens and closes in the meantime. */
    private static final int USED_SLACK = 20;

    void run(ResourceLeak leak) throws Exception {
        run(leak, () -> {});
    }

    /**
     * Runs the check.
     *
     * @param cleanUp deletes the resources that outlive the client's connections
     */
    void run(ResourceLeak leak, CleanUp cleanUp) throws Exception {
        context.markDisruption();
        LeaderClients.run(context, (leader, isAfterFailover) -> {
            if (isAfterFailover) {
                cleanUp.run();
            }
            var before = LiveHeap.of(leader);
            var heapsBefore = new ArrayList<>(List.of(before));
            for (var follower : context.cluster().followers()) {
                heapsBefore.add(LiveHeap.of(follower));
            }
            var usedBefore = used(leader, leak);
            try (var client = new LeakingClient(context, leak)) {
                client.acquireUntilRejected();
                if (used(leader, leak) <= usedBefore + USED_SLACK) {
                    throw new FaultFailure(
                            ("the client was rejected after %d %s, and %d count against %s; the limit's reported usage"
                                            + " should have risen further")
                                    .formatted(client.acquired(), leak.what(), used(leader, leak), leak.brokerLimit()));
                }
                context.note("%d %s, then rejected by %s; live heap of the leader: %d MB, %d MB before"
                        .formatted(
                                client.acquired(),
                                leak.what(),
                                client.limits(),
                                LiveHeap.of(leader).megabytes(),
                                before.megabytes()));
                requireService();
            }
            cleanUp.run();
            FaultWaits.until(
                    context,
                    RELEASE_MAX,
                    "the " + leak.what() + " still count against " + leak.brokerLimit(),
                    () -> used(leader, leak) <= usedBefore + USED_SLACK);
            for (var heap : heapsBefore) {
                FaultWaits.until(
                        context,
                        RELEASE_MAX,
                        heap.node().label() + " has not released the heap used by the " + leak.what(),
                        () -> LiveHeap.of(heap.node()).bytes() < heap.bytes() + HEAP_SLACK_BYTES);
            }
            new GatewayCheck(context).requireAllServe();
        });
    }

    private static long used(LocalNode leader, ResourceLeak leak) throws IOException {
        return (long) leader.metrics().ofShard(0).limitUsed(leak.brokerLimit());
    }

    /** Fails unless every protocol has a send acknowledged from now on, and every node is ready. */
    void requireService() throws Exception {
        context.markDisruption();
        context.awaitService();
        new GatewayCheck(context).requireAllReady();
    }

    /** See {@link #run(ResourceLeak, CleanUp)}. */
    interface CleanUp {
        void run() throws Exception;
    }
}
