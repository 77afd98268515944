/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import io.quorummq.core.management.QueueBalance;
import io.quorummq.core.queue.Imbalance;
import java.time.Duration;

/**
 * The evidence that the balance of one queue does not add up. Not thread-safe.
 *
 * <p>Even a queue at rest can be read while a thread is between two of its counters, which makes that sample wrong in
 * either direction. No single sample therefore decides. A discrepancy lasts while more than three in four show it.
 */
public final class Discrepancy {
    /** No message takes this long between two states. */
    private static final Duration LASTING = Duration.ofMinutes(1);

    private static final int CONTRARY_WEIGHT = 3;
    private static final int EVIDENCE_MAX = 100;

    private final long sinceMillis;
    private QueueBalance balance;
    private long changedMillis;
    private int sign;
    private int evidence;
    private Imbalance.State state = Imbalance.State.CHANGING;

    public Discrepancy(QueueBalance balance, long nowMillis) {
        this.balance = balance;
        this.sinceMillis = nowMillis;
        this.changedMillis = nowMillis;
    }

    /**
     * Adds a sample.
     *
     * @param shortfall the number of messages that the queue lacks, which is negative if it has too many
     * @param isAtRest whether the queue had no work in progress; otherwise only a balance that is stuck counts
     */
    public void observe(QueueBalance sample, long shortfall, boolean isAtRest, long nowMillis) {
        if (!sample.equals(balance)) {
            balance = sample;
            changedMillis = nowMillis;
        }
        if (!isAtRest && nowMillis - changedMillis < LASTING.toMillis()) {
            return;
        }
        if (sign == 0) {
            sign = Long.signum(shortfall);
        }
        evidence = sign * shortfall > 0 ? Math.min(evidence + 1, EVIDENCE_MAX) : evidence - CONTRARY_WEIGHT;
        if (evidence == EVIDENCE_MAX && nowMillis - sinceMillis >= LASTING.toMillis()) {
            state = sign > 0 ? Imbalance.State.MISSING : Imbalance.State.SURPLUS;
        }
    }

    /** Returns whether the samples have shown that the balance adds up after all. */
    public boolean isRefuted() {
        return evidence < 0;
    }

    public Imbalance.State state() {
        return state;
    }

    /** Returns the latest sample. */
    public QueueBalance balance() {
        return balance;
    }
}
