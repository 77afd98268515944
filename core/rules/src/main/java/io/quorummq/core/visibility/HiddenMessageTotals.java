/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.visibility;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Totals of the hidden (leased or delayed) messages and the expired leases across the visibility tables of many queues.
 * Thread-safe.
 */
public final class HiddenMessageTotals {
    private final AtomicLong leased = new AtomicLong();
    private final AtomicLong leasedBytes = new AtomicLong();
    private final AtomicLong delayed = new AtomicLong();
    private final AtomicLong delayedBytes = new AtomicLong();
    private final LongAdder leasesExpired = new LongAdder();
    private final @Nullable HiddenMessageTotals whole;

    /** Creates the totals for all queues. */
    public HiddenMessageTotals() {
        this(null);
    }

    /** Creates the totals for a subset of queues. Every change is also applied to the given parent totals. */
    public HiddenMessageTotals(@Nullable HiddenMessageTotals whole) {
        this.whole = whole;
    }

    /** Returns the number of leased messages. */
    public long leased() {
        return leased.get();
    }

    /** Returns the memory used by leased messages, in bytes. */
    public long leasedBytes() {
        return leasedBytes.get();
    }

    /** Returns the number of delayed messages, which are hidden but not owned by a receiver. */
    public long delayed() {
        return delayed.get();
    }

    /** Returns the memory used by delayed messages, in bytes. */
    public long delayedBytes() {
        return delayedBytes.get();
    }

    /** Returns the number of leases that have expired. */
    public long leasesExpired() {
        return leasesExpired.sum();
    }

    void addLeased(long moreMessages, long moreBytes) {
        leased.addAndGet(moreMessages);
        leasedBytes.addAndGet(moreBytes);
        if (whole != null) {
            whole.addLeased(moreMessages, moreBytes);
        }
    }

    void addDelayed(long moreMessages, long moreBytes) {
        delayed.addAndGet(moreMessages);
        delayedBytes.addAndGet(moreBytes);
        if (whole != null) {
            whole.addDelayed(moreMessages, moreBytes);
        }
    }

    void leaseExpired() {
        leasesExpired.increment();
        if (whole != null) {
            whole.leaseExpired();
        }
    }
}
