/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.RateLimiter;
import io.quorummq.core.tenant.RemoteUsage;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.visibility.HiddenMessageTotals;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.server.Queue;

/** Tracks one tenant's resource usage on this leader against the tenant's limits. */
public final class TenantUsage {
    private final HiddenMessageTotals hidden;
    private final RateLimiter rate;
    private final RemoteUsage remote;
    private final DeferredQueues deferred;
    private final Set<Queue> queues = ConcurrentHashMap.newKeySet();
    private final Set<Object> connections = ConcurrentHashMap.newKeySet();
    private volatile Tenant tenant;
    private volatile boolean isDeleted;

    TenantUsage(Tenant first, HiddenMessageTotals ofBroker, DeferredQueues deferred) {
        this.deferred = deferred;
        tenant = first;
        hidden = new HiddenMessageTotals(ofBroker);
        rate = new RateLimiter(quota -> tenant().limit(quota), quota -> quota.exceededBy(tenant()), System::nanoTime);
        remote = new RemoteUsage(rate, System::nanoTime);
    }

    public TenantName name() {
        return tenant.name();
    }

    public Tenant tenant() {
        return tenant;
    }

    void change(Tenant now) {
        tenant = now;
    }

    void delete() {
        isDeleted = true;
    }

    public boolean isDeleted() {
        return isDeleted;
    }

    public RateLimiter rate() {
        return rate;
    }

    /** Returns the use of the tenant's other shards, which counts against the same limits. */
    RemoteUsage remote() {
        return remote;
    }

    /** Returns the totals in which the tenant's queues count their leases. */
    public HiddenMessageTotals hidden() {
        return hidden;
    }

    public long leasesLeft() {
        return tenant.limit(Quota.LEASED) - hidden.leased() - remote.of(Quota.LEASED);
    }

    /** Returns the tenant's queues that can delay messages. The queue factory keeps this set up to date. */
    public Set<Queue> queues() {
        return queues;
    }

    long delayed() {
        deferred.loadForListing();
        return queues.stream().mapToLong(Queue::getScheduledCount).sum();
    }

    /** Throws if the given number of additional delayed messages would exceed the tenant's limit. */
    public void requireDelayedCapacity(int more) {
        require(Quota.DELAYED, () -> delayed() + more);
    }

    /**
     * Counts a connection or a long-polling receive unless it is already counted. Throws if that would exceed the
     * connection limit.
     */
    public synchronized void connect(Object connection) {
        if (!connections.contains(connection)) {
            require(Quota.CONNECTIONS, () -> connections() + 1);
            connections.add(connection);
        }
    }

    /** Runs a call and, if the call may wait, counts it as a connection until it completes. */
    public <T> CompletableFuture<T> countWhileWaiting(Duration wait, Supplier<CompletableFuture<T>> call) {
        if (wait.isZero()) {
            return call.get();
        }
        var caller = new Object();
        connect(caller);
        try {
            var work = call.get();
            BackgroundTasks.whenDone(work, (result, failure) -> disconnect(caller));
            return work;
        } catch (RuntimeException e) {
            disconnect(caller);
            throw e;
        }
    }

    public void disconnect(Object connection) {
        connections.remove(connection);
    }

    long connections() {
        return connections.size();
    }

    /**
     * Throws if the quota would be exceeded.
     *
     * @param wanted supplies the resulting usage on this shard; evaluated only if a limit is set
     */
    void require(Quota quota, LongSupplier wanted) {
        var now = tenant;
        if (now.limit(quota) != Quota.NONE && wanted.getAsLong() + remote.of(quota) > now.limit(quota)) {
            throw quota.exceededBy(now);
        }
    }
}
