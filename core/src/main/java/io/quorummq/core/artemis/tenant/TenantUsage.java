/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.RateLimiter;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.Unattended;
import io.quorummq.core.visibility.HiddenTotals;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.server.Queue;

/** What one tenant uses of this leader, against its limits. */
public final class TenantUsage {
    private final HiddenTotals hidden;
    private final RateLimiter rate;
    private final Set<Queue> queues = ConcurrentHashMap.newKeySet();
    private final Set<Object> connections = ConcurrentHashMap.newKeySet();
    private volatile Tenant tenant;
    private volatile boolean isDeleted;

    TenantUsage(Tenant first, HiddenTotals ofBroker) {
        tenant = first;
        hidden = new HiddenTotals(ofBroker);
        rate = new RateLimiter(quota -> tenant().limit(quota), quota -> quota.exceededBy(tenant()), System::nanoTime);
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

    /** Where its queues count their leases. */
    public HiddenTotals hidden() {
        return hidden;
    }

    public long leasesLeft() {
        return tenant.limit(Quota.LEASED) - hidden.leased();
    }

    /** Its queues that can delay messages; their factory keeps this up to date. */
    public Set<Queue> queues() {
        return queues;
    }

    long delayed() {
        return queues.stream().mapToLong(Queue::getScheduledCount).sum();
    }

    /** Refuses so many more delayed messages if they do not fit. */
    public void requireRoomForDelayed(int more) {
        require(Quota.DELAYED, () -> delayed() + more);
    }

    /** Counts a connection or a receive that waits, unless it is counted already; refuses one too many. */
    public synchronized void connect(Object connection) {
        if (!connections.contains(connection)) {
            require(Quota.CONNECTIONS, () -> connections() + 1);
            connections.add(connection);
        }
    }

    /** Counts a call as a connection for as long as it lasts, if it may wait. */
    public <T> CompletableFuture<T> waiting(Duration wait, Supplier<CompletableFuture<T>> call) {
        if (wait.isZero()) {
            return call.get();
        }
        var caller = new Object();
        connect(caller);
        try {
            var work = call.get();
            Unattended.whenDone(work, (result, failure) -> disconnect(caller));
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

    /** @param wanted counted only where there is a limit */
    void require(Quota quota, LongSupplier wanted) {
        var now = tenant;
        if (now.limit(quota) != Quota.NONE && wanted.getAsLong() > now.limit(quota)) {
            throw quota.exceededBy(now);
        }
    }
}
