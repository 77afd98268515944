/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

/**
 * The health of the endpoint of an HTTP subscription, as the current leader has observed it. Times are in milliseconds
 * since the epoch, with 0 for none.
 *
 * @param lastError why the most recent failed request failed, or empty if none has failed; kept after a recovery
 * @param failingSince when the first of the failures since the last accepted message occurred
 * @param nextAttempt when the next request is sent, if it has to wait for a retry or for the end of a pause
 */
public record PushStatus(
        State state, String lastError, long lastErrorTime, long failingSince, long lastSuccess, long nextAttempt) {
    /** The status of an endpoint to which this leader has not sent anything. */
    public static final PushStatus UNUSED = new PushStatus(State.OK, "", 0, 0, 0, 0);

    /** No retry is further away than this, so a message that is due later was delayed by its publisher. */
    private static final long RETRY_MILLIS_MAX = 600_000;

    /** Whether an endpoint accepts messages. */
    public enum State {
        OK,
        /** The most recent request failed. */
        RETRYING,
        /** Requests have failed for so long, or for so many messages, that an operator should look. */
        FAILING
    }

    /**
     * Returns whether messages wait for an endpoint that has accepted none from this leader. A new leader does not know
     * the earlier failures, and needs two attempts, which can be minutes apart, to report the endpoint as failing.
     */
    public boolean awaitsFirstSuccess(long now) {
        return lastSuccess == 0 && (state != State.OK || (nextAttempt != 0 && nextAttempt - now <= RETRY_MILLIS_MAX));
    }

    public PushStatus withNextAttempt(long time) {
        return new PushStatus(state, lastError, lastErrorTime, failingSince, lastSuccess, time);
    }
}
