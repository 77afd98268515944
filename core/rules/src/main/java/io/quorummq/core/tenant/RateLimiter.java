/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.CmqException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Limits the requests and bytes per second of a queue or a tenant. It never blocks, and takes no lock if no limit is
 * set.
 */
public final class RateLimiter {
    private final ToLongFunction<Quota> limits;
    private final Function<Quota, CmqException> refusal;
    private final LongSupplier nanoTime;
    private final Map<TrafficClass, TokenBucket> requests = new EnumMap<>(TrafficClass.class);
    private final TokenBucket bytes = new TokenBucket();
    private long refused;
    private long sampledNanos;

    /**
     * Creates a rate limiter.
     *
     * @param limits supplies the current values of {@link Quota#REQUESTS} and {@link Quota#BYTES} on every call
     */
    public RateLimiter(ToLongFunction<Quota> limits, Function<Quota, CmqException> refusal, LongSupplier nanoTime) {
        this.limits = limits;
        this.refusal = refusal;
        this.nanoTime = nanoTime;
        this.sampledNanos = nanoTime.getAsLong();
    }

    public boolean isLimited() {
        return limits.applyAsLong(Quota.REQUESTS) != Quota.NONE || limits.applyAsLong(Quota.BYTES) != Quota.NONE;
    }

    /** Counts a request, or rejects it if returning to the allowed rate would take longer than the given time. */
    public void admit(TrafficClass traffic, Duration debtMax) {
        if (!isLimited()) {
            return;
        }
        synchronized (this) {
            if (traffic == TrafficClass.SEND) {
                require(bytes, Quota.BYTES, debtMax);
            }
            require(bucketOf(traffic), Quota.REQUESTS, debtMax);
            bucketOf(traffic).take(1);
        }
    }

    /** Counts the bytes of a send that was admitted. */
    public void sent(LongSupplier size) {
        if (isLimited()) {
            var amount = size.getAsLong();
            synchronized (this) {
                bytes.take(amount);
            }
        }
    }

    /** Returns the time until a send is within the rate limits again. */
    public synchronized long nanosUntilFree() {
        return Math.max(debtOf(bytes, Quota.BYTES), debtOf(bucketOf(TrafficClass.SEND), Quota.REQUESTS));
    }

    /** Returns how many messages of this size are allowed per second. */
    public synchronized long perSecond(long size) {
        return (long) Math.min(
                bucketOf(TrafficClass.SEND).share(limits.applyAsLong(Quota.REQUESTS)),
                bytes.share(limits.applyAsLong(Quota.BYTES)) / Math.max(1, size));
    }

    /** Returns the average rates since the last call. */
    public synchronized UsageReport.Rates sample() {
        var now = nanoTime.getAsLong();
        var elapsed = now - sampledNanos;
        sampledNanos = now;
        var rates = new EnumMap<TrafficClass, Double>(TrafficClass.class);
        requests.forEach((traffic, bucket) ->
                rates.put(traffic, bucket.sample(limits.applyAsLong(Quota.REQUESTS), now, elapsed)));
        return new UsageReport.Rates(rates, bytes.sample(limits.applyAsLong(Quota.BYTES), now, elapsed));
    }

    /** Leaves room for the rates of the other shards to which the same limits apply, until the next call. */
    synchronized void shareWith(List<UsageReport.Rates> others) {
        for (var traffic : TrafficClass.values()) {
            bucketOf(traffic).shareWith(others.stream().mapToDouble(rates -> rates.of(traffic)));
        }
        bytes.shareWith(others.stream().mapToDouble(UsageReport.Rates::bytes));
    }

    public synchronized long rejectedCount() {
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

    private TokenBucket bucketOf(TrafficClass traffic) {
        return requests.computeIfAbsent(traffic, first -> new TokenBucket());
    }
}
