/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.control.protocol.ShardListing;
import io.quorummq.core.credential.Credential;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks what a shard split did to the tenant that moves and to one that stays. The history of the load excuses duplicates around a fault, so both tenants also get queues that nobody uses during the split and whose contents are known exactly.
 */
final class SplitCheck implements AutoCloseable {
    private static final String QUEUE = "split";
    private static final int BATCHES = 8;
    /** More than an address keeps in memory, so that the split has page files to copy. */
    private static final int FILLER_MEGABYTES = 24;

    private final FaultContext context;
    private final Credential tenant;
    private final QueueAdmin moving;
    private final QueueAdmin staying;
    private final List<VerifiedQueue> queues;
    private final List<FillerQueue> fillers = new ArrayList<>();
    private long tenantQueues;
    private long sourceQueues;

    SplitCheck(FaultContext context, Credential tenant) throws InterruptedException {
        this.context = context;
        this.tenant = tenant;
        this.moving = new QueueAdmin(context, tenant);
        this.staying = new QueueAdmin(context, context.loginOn(context.shard()));
        this.queues = List.of(
                new VerifiedQueue(moving, QUEUE, tenant.tenant() + "-moving-"),
                new VerifiedQueue(staying, QUEUE, tenant.tenant() + "-staying-"));
    }

    /** Creates and fills the queues. Must be called before the split. */
    void fill() throws Exception {
        for (var queue : queues) {
            queue.create(Map.of());
            for (var batch = 0; batch < BATCHES; batch++) {
                queue.fill();
            }
        }
        for (var login : List.of(tenant, context.loginOn(context.shard()))) {
            var filler = FillerQueue.create(context, login);
            fillers.add(filler);
            filler.add(FILLER_MEGABYTES);
        }
        tenantQueues = moving.callWithRetry("list the queues", cmq -> cmq.call("ListQueue", Map.of()))
                .number("totalCount");
        sourceQueues = queuesOn(context.shard());
    }

    /** Fails unless only the given shard has the tenant and both tenants have exactly their messages. Deletes the queues. */
    void verify(int owner) throws Exception {
        var listed = context.cluster().shards().list().shards().stream()
                .filter(shard -> shard.tenants().contains(tenant.tenant().value()))
                .map(ShardListing.Entry::shard)
                .toList();
        if (!listed.equals(owner == 0 ? List.of() : List.of(owner))) {
            throw new FaultFailure("tenant %s should be on shard %d, but shard list has it on %s"
                    .formatted(tenant.tenant(), owner, listed));
        }
        if (owner != context.shard()) {
            requireQueuesMoved(owner);
        }
        for (var filler : fillers) {
            filler.requireAllStored();
        }
        for (var queue : queues) {
            queue.drainAndVerify();
        }
        moving.deleteAll(List.of(QUEUE));
        staying.deleteAll(List.of(QUEUE));
        fillers.forEach(FillerQueue::close);
    }

    /** The layout is only a hint for routing, so this asks the engines how many queues they hold. */
    private void requireQueuesMoved(int target) throws Exception {
        var left = queuesOn(context.shard());
        var arrived = queuesOn(target);
        if (left > sourceQueues - tenantQueues || arrived < tenantQueues || arrived >= sourceQueues) {
            throw new FaultFailure(
                    "shard %d had %d queues, at least %d of them of tenant %s; after the split it has %d, and shard %d has %d"
                            .formatted(
                                    context.shard(),
                                    sourceQueues,
                                    tenantQueues,
                                    tenant.tenant(),
                                    left,
                                    target,
                                    arrived));
        }
        context.note("of %d queues, %d stayed and %d moved".formatted(sourceQueues, left, arrived));
    }

    private long queuesOn(int shard) throws Exception {
        return (long) context.cluster()
                .awaitLeader(shard, FaultWaits.RECOVERY_MAX)
                .metrics()
                .ofShard(shard)
                .limitUsed("queues-max");
    }

    @Override
    public void close() {
        moving.close();
        staying.close();
    }
}
