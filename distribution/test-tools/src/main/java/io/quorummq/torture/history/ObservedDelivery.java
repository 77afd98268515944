/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static io.quorummq.torture.history.DisruptionPeriods.NEVER;

import org.jspecify.annotations.Nullable;

/**
 * One delivery of a message, as observed by the client. A pulling client receives a lease, and its response reflects a
 * decision that the broker made after the request. A client to which messages are pushed holds them for as long as its
 * session lives, may have had them buffered long before it asked for them, and may not know yet that its session is
 * gone.
 *
 * <p>An instance takes 72 bytes and there is at least one per message, so the fields are kept to a minimum.
 */
final class ObservedDelivery {
    private static final long IN_SESSION = Long.MIN_VALUE;

    private final String by;
    private final @Nullable ObservedDelivery before;
    private final long asked;
    private final long answered;
    private long leasedUntil;
    private long releasing = NEVER;
    private long deleting = NEVER;
    /** The time at which the delete was acknowledged or rejected. */
    private long deleted = NEVER;

    private boolean isRefused;
    private boolean isDeleteRepeated;

    private ObservedDelivery(
            String by, long asked, long answered, long leasedUntil, @Nullable ObservedDelivery before) {
        this.by = by;
        this.before = before;
        this.asked = asked;
        this.answered = answered;
        this.leasedUntil = leasedUntil;
    }

    /** Creates a delivery with a lease that lasts at least until the given time. */
    static ObservedDelivery leased(
            String by, long asked, long answered, long until, @Nullable ObservedDelivery before) {
        return new ObservedDelivery(by, asked, answered, until, before);
    }

    /** Creates a delivery that is held for as long as the session lives. */
    static ObservedDelivery inSession(String by, long asked, long answered, @Nullable ObservedDelivery before) {
        return new ObservedDelivery(by, asked, answered, IN_SESSION, before);
    }

    /** Returns the previously recorded delivery of the same message. */
    @Nullable
    ObservedDelivery before() {
        return before;
    }

    boolean isBy(String client) {
        return by.equals(client);
    }

    boolean isDeleteAsked() {
        return deleting != NEVER;
    }

    /** Returns whether a delete has been requested and has not received a response yet. */
    boolean isDeleting() {
        return deleting != NEVER && deleted == NEVER;
    }

    boolean isDeleted() {
        return deleted != NEVER && !isRefused;
    }

    boolean isReleased() {
        return releasing != NEVER;
    }

    long answered() {
        return answered;
    }

    void releasing(long now) {
        releasing = Math.min(releasing, now);
    }

    void leaseChanged(long until) {
        releasing = NEVER;
        leasedUntil = until;
    }

    void deleting(long now) {
        isDeleteRepeated = isDeleteAsked();
        deleting = Math.min(deleting, now);
        deleted = NEVER;
        isRefused = false;
    }

    void deleted(long now) {
        deleted = now;
        isRefused = false;
    }

    void refused(long now) {
        deleted = now;
        isRefused = true;
    }

    /**
     * Returns whether this client's delete may have taken effect. Even if it was rejected, an earlier attempt may have
     * succeeded.
     */
    boolean mayHaveDeleted() {
        return isDeleteAsked() && (!isRefused || isDeleteRepeated);
    }

    /** Returns whether this delivery was requested after the delete of the other delivery had been acknowledged. */
    boolean isAskedAfterDeleteOf(ObservedDelivery other) {
        return other.isDeleted() && asked > other.deleted;
    }

    /**
     * Returns whether the message can have been delivered here, held for the required time, and then delivered as
     * {@code other}. That is impossible after an acknowledged delete: had the message been delivered to another client
     * in between, this client could no longer have deleted it.
     */
    boolean canPrecede(ObservedDelivery other, DisruptionPeriods disturbances) {
        return !isDeleted() && other.answered >= heldUntil(disturbances);
    }

    private long heldUntil(DisruptionPeriods disturbances) {
        if (leasedUntil != IN_SESSION) {
            return Math.min(leasedUntil, releasing);
        }
        return isSessionAlive(disturbances) ? Math.min(answered, releasing) : Long.MIN_VALUE;
    }

    /**
     * Returns whether this delivery certainly happened after the other, so that the other client cannot have deleted
     * the message since.
     */
    boolean isCertainlyAfter(ObservedDelivery other, DisruptionPeriods disturbances) {
        return other.answered < asked && (leasedUntil != IN_SESSION || isSessionAlive(disturbances));
    }

    private boolean isSessionAlive(DisruptionPeriods disturbances) {
        return disturbances.isUndisrupted(asked - DisruptionPeriods.FELT_NANOS_MAX, answered);
    }

    /** Appends this delivery's timeline, for diagnosing a violation. */
    void appendTimeline(StringBuilder story) {
        story.append("; ").append(by).append(" requested ").append(millis(asked));
        story.append(" received ").append(millis(answered));
        appendTimeline(story, leasedUntil == IN_SESSION ? NEVER : leasedUntil, " leased at least until ");
        appendTimeline(story, releasing, " released ");
        appendTimeline(story, deleting, " deleting ");
        appendTimeline(story, deleted, isRefused ? " delete rejected " : " deleted ");
    }

    private static void appendTimeline(StringBuilder story, long time, String what) {
        if (time != NEVER) {
            story.append(what).append(millis(time));
        }
    }

    private static long millis(long time) {
        return time / 1_000_000;
    }
}
