/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static io.quorummq.torture.history.DisruptionPeriods.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The recorded send, deliveries and deletion of one message in a run of the fault-injection test,
 * updated by several threads. It takes 48 bytes, excluding its deliveries.
 */
final class MessageHistory {
    private static final short ONCE = 1;
    private static final short ACKNOWLEDGED = 2;
    private static final short FAILED = 4;
    private static final short WITHDRAWN = 8;
    private static final short REPEATED = 16;
    private static final short DELAYED = 32;
    private static final short STALE_HANDLE = 64;
    private static final short UNREPEATED = 128;
    private static final short STREAMED = 256;
    private static final int RECEPTIONS_JUDGED_MAX = 100;

    private final @Nullable TransactionHistory transaction;
    private final long sending;
    private final long due;
    private long answered = NEVER;
    private short flags;
    private @Nullable ObservedDelivery last;

    /**
     * Creates the history of a message whose send is beginning.
     *
     * @param due the earliest time at which the message may be delivered
     */
    MessageHistory(SendDescriptor sent, long sending, long due, @Nullable TransactionHistory transaction) {
        this.transaction = transaction;
        this.sending = sending;
        this.due = due;
        set(sent.isOnce(), ONCE);
        set(!sent.delay().isZero(), DELAYED);
        set(!sent.mayBeRepeated(), UNREPEATED);
    }

    private void set(boolean condition, short flag) {
        if (condition) {
            flags |= flag;
        }
    }

    private boolean is(short flag) {
        return (flags & flag) != 0;
    }

    /** Records that the sender is retrying the send. */
    synchronized void sendingAgain() {
        set(true, REPEATED);
        answered = NEVER;
    }

    /** Records the acknowledgment and returns whether it is the first. */
    synchronized boolean acknowledged(long now) {
        var isNew = !is(ACKNOWLEDGED);
        set(true, ACKNOWLEDGED);
        answered = now;
        return isNew;
    }

    synchronized void streamed(long now) {
        set(true, STREAMED);
        answered = now;
    }

    synchronized long failed(long now) {
        set(true, FAILED);
        answered = now;
        return sending;
    }

    synchronized void rolledBack(long now) {
        if (is(ACKNOWLEDGED)) {
            throw new InconsistentHistoryException(
                    "a load client reported the rollback of a send that the broker had confirmed: an "
                            + "acknowledged message cannot be rolled back");
        }
        set(true, WITHDRAWN);
        answered = now;
    }

    /** Records a delivery and returns whether it is the first. */
    synchronized boolean received(String by, long asked, long now, long leasedUntil) {
        var isFirst = last == null;
        last = leasedUntil == NEVER
                ? ObservedDelivery.inSession(by, asked, now, last)
                : ObservedDelivery.leased(by, asked, now, leasedUntil, last);
        return isFirst;
    }

    synchronized void deleting(String name, String by, long now) {
        latest(name, by, reception -> !reception.isDeleteAsked() && !reception.isReleased(), reception -> true)
                .deleting(now);
    }

    synchronized void deleted(String name, String by, long now) {
        latest(name, by, ObservedDelivery::isDeleting, ObservedDelivery::isDeleteAsked)
                .deleted(now);
    }

    synchronized void refused(String name, String by, long now) {
        latest(name, by, ObservedDelivery::isDeleting, ObservedDelivery::isDeleteAsked)
                .refused(now);
    }

    synchronized void releasing(String name, String by, long now) {
        latest(name, by, reception -> !reception.isDeleteAsked() && !reception.isReleased(), reception -> true)
                .releasing(now);
    }

    synchronized void leaseChanged(String name, String by, long until) {
        latest(name, by, ObservedDelivery::isReleased, reception -> true).leaseChanged(until);
    }

    /**
     * Returns the latest delivery to the given client that matches {@code wanted} or, if there is none, the latest that
     * matches {@code otherwise}.
     */
    private ObservedDelivery latest(
            String name, String by, Predicate<ObservedDelivery> wanted, Predicate<ObservedDelivery> otherwise) {
        return latest(by, wanted)
                .or(() -> latest(by, otherwise))
                .orElseThrow(() -> new InconsistentHistoryException(by + " reported an operation on " + name
                        + ", which it did not receive" + " according to the recorded test history"));
    }

    private Optional<ObservedDelivery> latest(String by, Predicate<ObservedDelivery> wanted) {
        var each = last;
        while (each != null && !(each.isBy(by) && wanted.test(each))) {
            each = each.before();
        }
        return Optional.ofNullable(each);
    }

    synchronized void staleHandleAccepted() {
        set(true, STALE_HANDLE);
    }

    /** Returns the deliveries, most recent first. */
    synchronized List<ObservedDelivery> receptions() {
        var all = new ArrayList<ObservedDelivery>();
        for (var each = last; each != null && all.size() < RECEPTIONS_JUDGED_MAX; each = each.before()) {
            all.add(each);
        }
        return all;
    }

    /** Returns the time of the first delivery. The message must have been received. */
    long firstReceived() {
        var all = receptions();
        return all.getLast().answered();
    }

    synchronized boolean isReceived() {
        return last != null;
    }

    synchronized boolean isAcknowledged() {
        return is(ACKNOWLEDGED);
    }

    /** Returns whether the send was acknowledged before the given time. */
    synchronized boolean isAcknowledgedBefore(long time) {
        return is(ACKNOWLEDGED) && answered < time;
    }

    boolean isRolledBack() {
        return is(WITHDRAWN);
    }

    boolean hasDuplicateId() {
        return is(ONCE);
    }

    boolean isStaleHandleAccepted() {
        return is(STALE_HANDLE);
    }

    /**
     * Returns how long the message had been both due and deliverable at its first delivery. The message must have been
     * received.
     */
    long lateness(DisruptionPeriods disturbances) {
        var received = firstReceived();
        return is(DELAYED) ? received - Math.max(due, disturbances.undisruptedSince(received)) : 0;
    }

    boolean isBeforeDue(ObservedDelivery reception) {
        return reception.answered() < due;
    }

    @Nullable
    TransactionHistory transaction() {
        return transaction;
    }

    /**
     * Returns whether the message may have been sent twice, either automatically by the client library or by an
     * explicit retry.
     */
    boolean mayHaveBeenSentTwice(DisruptionPeriods disturbances) {
        return is(REPEATED) || (!is(UNREPEATED) && (is(FAILED) || !disturbances.isUndisrupted(sending, answered)));
    }

    /** Returns whether the message has a defined position in its producer's order. */
    synchronized boolean isOrdered(DisruptionPeriods disturbances) {
        return !is(DELAYED) && (is(ACKNOWLEDGED) || (is(STREAMED) && disturbances.isUndisrupted(sending, answered)));
    }

    /**
     * Returns whether this message was stored before the send of the given later one began, or both were sent over the
     * same uninterrupted connection.
     */
    boolean isStoredBefore(MessageHistory other, DisruptionPeriods disturbances) {
        return isOrdered(disturbances)
                && (answered <= other.sending
                        || (transaction == other.transaction
                                && disturbances.isUndisrupted(sending, Math.max(answered, other.answered))));
    }

    /** Returns the message's timeline, for diagnosing a violation. */
    String timeline(String name, DisruptionPeriods disturbances) {
        var story = new StringBuilder(name).append(": sending ").append(sending / 1_000_000);
        var unconfirmed = is(STREAMED) ? " streamed " : " failed ";
        var outcome = is(ACKNOWLEDGED) ? " acknowledged " : is(WITHDRAWN) ? " rolled back " : unconfirmed;
        if (answered != NEVER) {
            story.append(outcome).append(answered / 1_000_000);
        }
        if (is(DELAYED)) {
            story.append(" due ").append(due / 1_000_000);
        }
        if (is(ONCE)) {
            story.append(" with a duplicate detection ID");
        }
        if (transaction != null) {
            story.append(" in transaction ").append(transaction.name());
        }
        if (mayHaveBeenSentTwice(disturbances)) {
            story.append(", possibly sent twice");
        }
        var receptions = receptions();
        for (int i = receptions.size() - 1; i >= 0; i--) {
            receptions.get(i).appendTimeline(story);
        }
        return story.append(" (ms)").toString();
    }
}
