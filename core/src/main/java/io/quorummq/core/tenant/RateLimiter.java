/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.CmqException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** Bounds the requests and the bytes of a second, for a queue or a tenant. Never waits; costs no lock where no limit is set. */
public final class RateLimiter {
    private final ToLongFunction<Quota> limits;
    private final Function<Quota, CmqException> refusal;
    private final LongSupplier nanoTime;
    private final Map<Traffic, TokenBucket> requests = new EnumMap<>(Traffic.class);
    private final TokenBucket bytes = new TokenBucket();
    private long refused;

    /** @param limits asked each time for {@link Quota#REQUESTS} and {@link Quota#BYTES} */
    public RateLimiter(ToLongFunction<Quota> limits, Function<Quota, CmqException> refusal, LongSupplier nanoTime) {
        this.limits = limits;
        this.refusal = refusal;
        this.nanoTime = nanoTime;
    }

    public boolean binds() {
        return limits.applyAsLong(Quota.REQUESTS) != Quota.NONE || limits.applyAsLong(Quota.BYTES) != Quota.NONE;
    }

    /** Counts a request, or refuses it if the rate is exceeded by more than it takes this long to make up for. */
    public void admit(Traffic traffic, Duration debtMax) {
        if (!binds()) {
            return;
        }
        synchronized (this) {
            if (traffic == Traffic.SEND) {
                require(bytes, Quota.BYTES, debtMax);
            }
            require(bucketOf(traffic), Quota.REQUESTS, debtMax);
            bucketOf(traffic).take(1);
        }
    }

    /** Counts the bytes of a send that was admitted. */
    public void sent(LongSupplier size) {
        if (binds()) {
            var amount = size.getAsLong();
            synchronized (this) {
                bytes.take(amount);
            }
        }
    }

    /** How long it takes until a send is within the rates again. */
    public synchronized long nanosUntilFree() {
        return Math.max(debtOf(bytes, Quota.BYTES), debtOf(bucketOf(Traffic.SEND), Quota.REQUESTS));
    }

    /** How many messages of this size a second allows. */
    public long perSecond(long size) {
        return Math.min(limits.applyAsLong(Quota.REQUESTS), limits.applyAsLong(Quota.BYTES) / Math.max(1, size));
    }

    public synchronized long refused() {
        return refused;
    }

    private void require(TokenBucket bucket, Quota quota, Duration debtMax) {
        if (debtOf(bucket, quota) > debtMax.toNanos()) {
            refused++;
            throw refusal.apply(quota);
        }
    }

    private long debtOf(TokenBucket bucket, Quota quota) {
        return bucket.nanosUntilFree(limits.applyAsLong(quota), nanoTime.getAsLong());
    }

    private TokenBucket bucketOf(Traffic traffic) {
        return requests.computeIfAbsent(traffic, first -> new TokenBucket());
    }
}
