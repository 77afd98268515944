/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A thread-safe record of what one producer and several competing consumers did on a queue with ordered groups. The
 * producer sends one message at a time and never repeats a send.
 *
 * <p>A request takes effect at some time between its start and its response. A request without a response may take
 * effect at any later time, or never.
 */
public final class GroupHistory {
    static final long NEVER = DisruptionPeriods.NEVER;

    /**
     * Only this share of an extension is relied on, less the permitted clock skew. The cluster time runs up to 5% fast
     * while it is being adjusted, and a new leader's time may be slightly ahead of its predecessor's.
     */
    private static final int EXTENSION_CERTAIN_PERCENT = 90;

    private static final Duration CLOCK_SKEW_MAX = Duration.ofSeconds(2);

    private final LongSupplier nanoTime;
    private final long start;
    private final List<GroupedMessage> messages = new ArrayList<>();

    /** Creates a history that takes all times from the given monotonic clock. */
    public GroupHistory(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
    }

    /** Returns the current time in nanoseconds, for the start of a request. */
    public long now() {
        return nanoTime.getAsLong() - start;
    }

    /** Records a send before it begins, and returns the number of its message. */
    public synchronized int sending(String group) {
        messages.add(new GroupedMessage(messages.size(), group));
        return messages.size() - 1;
    }

    /** Records that the send was acknowledged, so that the message precedes all later ones of its group. */
    public synchronized void acknowledged(int message) {
        messages.get(message).isAcknowledged = true;
    }

    /**
     * Records a delivery whose response has just arrived.
     *
     * @param asked when the receive request began
     * @param lease the visibility timeout of the receive
     */
    public synchronized Receipt received(int message, int receiveCount, long asked, Duration lease) {
        if (message < 0 || message >= messages.size()) {
            throw new InconsistentHistoryException("received grouped message " + message + ", which was never sent");
        }
        var now = now();
        var receipt = new Receipt(receiveCount, asked, now, now + lease.toNanos());
        messages.get(message).receipts.add(receipt);
        return receipt;
    }

    /** Records an acknowledged extension that was requested at the given time. The consumer must not release it. */
    public synchronized void extended(Receipt receipt, long asked, Duration timeout) {
        var certain =
                timeout.multipliedBy(EXTENSION_CERTAIN_PERCENT).dividedBy(100).minus(CLOCK_SKEW_MAX);
        receipt.extendedUntil = asked + certain.toNanos();
    }

    /** Records a delete before it begins. A consumer deletes each delivery at most once. */
    public synchronized void deleting(Receipt receipt) {
        receipt.deleting = now();
    }

    /** Records that the delete was confirmed. */
    public synchronized void deleted(Receipt receipt) {
        receipt.deleted = now();
    }

    /** Records that the delete was rejected because of its receipt handle, and therefore had no effect. */
    public synchronized void deleteRejected(Receipt receipt) {
        receipt.isDeleteRejected = true;
    }

    /** Checks the history. Must be called after the queue has been drained. */
    public synchronized GroupCheckResult check() {
        return new GroupHistoryChecker().check(messages);
    }

    /** One message and its deliveries. */
    static final class GroupedMessage {
        final int number;
        final String group;
        final List<Receipt> receipts = new ArrayList<>(1);
        boolean isAcknowledged;

        GroupedMessage(int number, String group) {
            this.number = number;
            this.group = group;
        }

        @Override
        public String toString() {
            return "message " + number + " of group " + group + (isAcknowledged ? " " : " (send failed) ") + receipts;
        }
    }

    /** One delivery of a message and what its consumer did with it. */
    public static final class Receipt {
        final int receiveCount;
        final long asked;
        final long answered;
        /** The time by which the lease would have ended without an extension. */
        final long unextendedEnd;

        long extendedUntil = Long.MIN_VALUE;
        long deleting = NEVER;
        long deleted = NEVER;
        boolean isDeleteRejected;

        private Receipt(int receiveCount, long asked, long answered, long unextendedEnd) {
            this.receiveCount = receiveCount;
            this.asked = asked;
            this.answered = answered;
            this.unextendedEnd = unextendedEnd;
        }

        @Override
        public String toString() {
            return "receive " + receiveCount + " requested " + millis(asked) + " received " + millis(answered)
                    + (extendedUntil == Long.MIN_VALUE ? "" : " extended at least until " + millis(extendedUntil))
                    + (deleting == NEVER ? "" : " deleting " + millis(deleting) + (isDeleteRejected ? " rejected" : ""))
                    + (deleted == NEVER ? "" : " deleted " + millis(deleted));
        }

        private static String millis(long nanos) {
            return nanos / 1_000_000 + " ms";
        }
    }
}
