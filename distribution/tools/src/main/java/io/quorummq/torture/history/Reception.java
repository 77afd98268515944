/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static io.quorummq.torture.history.Disturbances.NEVER;

import org.jspecify.annotations.Nullable;

/**
 * One delivery of a message, as its client saw it. A client that pulls gets a lease, and is answered with what the broker
 * decided after the question. A client to which messages are pushed holds them for as long as its session lives, may have
 * had them in a buffer long before it asked, and may not know yet that its session is gone.
 *
 * <p>72 bytes, and one for each message at least: no field is wasted.
 */
final class Reception {
    private static final long IN_SESSION = Long.MIN_VALUE;

    private final String by;
    private final @Nullable Reception before;
    private final long asked;
    private final long answered;
    private long leasedUntil;
    private long releasing = NEVER;
    private long deleting = NEVER;
    /** When the delete was answered, one way or the other. */
    private long deleted = NEVER;

    private boolean isRefused;
    private boolean isDeleteRepeated;

    private Reception(String by, long asked, long answered, long leasedUntil, @Nullable Reception before) {
        this.by = by;
        this.before = before;
        this.asked = asked;
        this.answered = answered;
        this.leasedUntil = leasedUntil;
    }

    /** A delivery under a lease, which lasts until this time at least. */
    static Reception leased(String by, long asked, long answered, long until, @Nullable Reception before) {
        return new Reception(by, asked, answered, until, before);
    }

    /** A delivery to a session, for as long as that lives. */
    static Reception inSession(String by, long asked, long answered, @Nullable Reception before) {
        return new Reception(by, asked, answered, IN_SESSION, before);
    }

    /** The delivery of the same message that was told before this one. */
    @Nullable
    Reception before() {
        return before;
    }

    boolean isBy(String client) {
        return by.equals(client);
    }

    boolean isDeleteAsked() {
        return deleting != NEVER;
    }

    /** Whether the delete was asked for and not answered yet. */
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

    /** Whether its delete may have been carried out: when it was refused, an earlier one may. */
    boolean mayHaveDeleted() {
        return isDeleteAsked() && (!isRefused || isDeleteRepeated);
    }

    /** Whether somebody asked for the message after another's delete of it had been acknowledged. */
    boolean isAskedAfterDeleteOf(Reception other) {
        return other.isDeleted() && asked > other.deleted;
    }

    /**
     * Whether the message may have been handed out here, held for as long as it had to be, and then handed out there. A
     * delete that was acknowledged was the end of it: a message that was handed to somebody else in between was not this
     * client's to delete any more.
     */
    boolean canPrecede(Reception other, Disturbances disturbances) {
        return !isDeleted() && other.answered >= heldUntil(disturbances);
    }

    private long heldUntil(Disturbances disturbances) {
        if (leasedUntil != IN_SESSION) {
            return Math.min(leasedUntil, releasing);
        }
        return isSessionAlive(disturbances) ? Math.min(answered, releasing) : Long.MIN_VALUE;
    }

    /** Whether this client received it at a time when nobody else can have deleted it for sure. */
    boolean isCertainlyAfter(Reception other, Disturbances disturbances) {
        return other.answered < asked && (leasedUntil != IN_SESSION || isSessionAlive(disturbances));
    }

    private boolean isSessionAlive(Disturbances disturbances) {
        return disturbances.isCalm(asked - Disturbances.FELT_NANOS_MAX, answered);
    }

    /** For whoever has to find out why. */
    void tell(StringBuilder story) {
        story.append("; ").append(by).append(" requested ").append(millis(asked));
        story.append(" received ").append(millis(answered));
        tell(story, leasedUntil == IN_SESSION ? NEVER : leasedUntil, " leased at least until ");
        tell(story, releasing, " released ");
        tell(story, deleting, " deleting ");
        tell(story, deleted, isRefused ? " delete rejected " : " deleted ");
    }

    private static void tell(StringBuilder story, long time, String what) {
        if (time != NEVER) {
            story.append(what).append(millis(time));
        }
    }

    private static long millis(long time) {
        return time / 1_000_000;
    }
}
