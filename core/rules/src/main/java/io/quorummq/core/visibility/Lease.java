/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.visibility;

/**
 * The delivery state of a message that has been received. It is stored in the journal, so that a restart or failover
 * cannot shorten a lease, grant it twice or lose the receive count. An expired lease is kept for its count. Times are
 * in milliseconds since the epoch.
 *
 * @param recordId the ID of the journal record that holds this lease
 * @param paged whether the message was paged when it was received
 * @param handle the receipt handle, or a negative number, normally {@link #NO_HANDLE}, for a redelivery delay
 * @param visibleAt when the message becomes visible again
 * @param receiveCount how often the message has been received
 * @param firstReceived when the message was first received
 * @param limitsAttempts whether {@code max-delivery-attempts} applies when this lease ends
 */
public record Lease(
        long recordId,
        long messageId,
        boolean paged,
        long handle,
        long visibleAt,
        int receiveCount,
        long firstReceived,
        boolean limitsAttempts) {
    /** The handle value of a message that is hidden but not owned by a receiver. */
    public static final long NO_HANDLE = -1;

    /** Creates a lease to which only the queue's dead-letter policy applies. */
    public Lease(
            long recordId,
            long messageId,
            boolean paged,
            long handle,
            long visibleAt,
            int receiveCount,
            long firstReceived) {
        this(recordId, messageId, paged, handle, visibleAt, receiveCount, firstReceived, false);
    }

    /** Returns this lease with another handle and deadline. The receive count stays the same. */
    public Lease with(long newHandle, long newVisibleAt) {
        return new Lease(
                recordId, messageId, paged, newHandle, newVisibleAt, receiveCount, firstReceived, limitsAttempts);
    }

    /** Returns this lease as feature level 6 can store it. */
    public Lease withoutLimit() {
        return new Lease(recordId, messageId, paged, handle, visibleAt, receiveCount, firstReceived);
    }

    /** Returns whether the message is hidden at the given time. */
    public boolean hidesAt(long now) {
        return visibleAt > now;
    }

    /** Returns whether a receiver owns the message at the given time and can delete it with its handle. */
    public boolean ownedAt(long now) {
        return handle != NO_HANDLE && hidesAt(now);
    }
}
