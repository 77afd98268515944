/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.quorummq.core.topic.PushStatus;
import java.time.Duration;
import java.time.Instant;

/**
 * The most recent successes and failures of the requests to one URL, for display to operators. Unlike
 * {@link EndpointState}, it has no effect on delivery. Times are in milliseconds, with 0 for none.
 *
 * @param isLastFailed whether the most recent request failed
 * @param firstError the first failure since the last success
 */
record EndpointOutcomes(
        String url, boolean isLastFailed, String error, long firstError, long lastError, long lastSuccess) {
    static final EndpointOutcomes NONE = new EndpointOutcomes("", false, "", 0, 0, 0);

    /** Failures for this long are an outage, even if too few messages are waiting to slow down the delivery. */
    private static final Duration OUTAGE_MIN = Duration.ofSeconds(30);

    /** No retry waits this long, so older failures were those of messages that are gone. */
    private static final Duration RELEVANT_MAX = Duration.ofHours(1);

    /** Returns the outcomes of the given URL, of which there are none if the subscription's endpoint has changed. */
    EndpointOutcomes of(String current) {
        return url.equals(current) ? this : new EndpointOutcomes(current, false, "", 0, 0, 0);
    }

    EndpointOutcomes succeeded(Instant now) {
        return new EndpointOutcomes(url, false, error, 0, lastError, now.toEpochMilli());
    }

    EndpointOutcomes failed(Instant now, String reason) {
        var millis = now.toEpochMilli();
        return new EndpointOutcomes(url, true, reason, isTroubled(now) ? firstError : millis, millis, lastSuccess);
    }

    PushStatus status(EndpointState endpoint, Instant now) {
        var pausedUntil = endpoint.next().isAfter(now) ? endpoint.next().toEpochMilli() : 0;
        if (!isTroubled(now)) {
            return new PushStatus(PushStatus.State.OK, error, lastError, 0, lastSuccess, pausedUntil);
        }
        // A few short pauses are ordinary rate limiting, however long they take together.
        var isOutage =
                !(endpoint instanceof EndpointState.Throttled) && lastError - firstError >= OUTAGE_MIN.toMillis();
        var state = endpoint.isFailing() || isOutage ? PushStatus.State.FAILING : PushStatus.State.RETRYING;
        return new PushStatus(state, error, lastError, firstError, lastSuccess, pausedUntil);
    }

    private boolean isTroubled(Instant now) {
        return isLastFailed && now.toEpochMilli() - lastError <= RELEVANT_MAX.toMillis();
    }
}
