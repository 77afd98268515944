/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpDateTime;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.jspecify.annotations.Nullable;

/**
 * The final response from a push endpoint.
 *
 * @param retryAfter the pause that the endpoint requests for the subscription, clamped to the allowed range
 */
record PushResponse(int status, Optional<Duration> retryAfter) {
    /**
     * A pause does not count as a delivery attempt, so without a minimum the same message would be posted in a tight
     * loop.
     */
    private static final long PAUSE_SECONDS_MIN = 1;

    private static final long PAUSE_SECONDS_MAX = 3600;
    private static final Pattern SECONDS = Pattern.compile("\\d+");

    /** Creates a response, reading {@code Retry-After} for the statuses 429 and 503. A malformed value is ignored. */
    static PushResponse of(int status, HttpFields headers, Instant now) {
        var retryAfter = headers.get(HttpHeader.RETRY_AFTER);
        if (retryAfter == null
                || (status != HttpStatus.TOO_MANY_REQUESTS_429 && status != HttpStatus.SERVICE_UNAVAILABLE_503)) {
            return new PushResponse(status, Optional.empty());
        }
        if (SECONDS.matcher(retryAfter).matches()) {
            return new PushResponse(status, Optional.of(limited(Double.parseDouble(retryAfter))));
        }
        // The endpoint's own Date header cancels out the difference between its clock and ours.
        var sent = date(headers.get(HttpHeader.DATE)).orElse(now);
        return new PushResponse(
                status,
                date(retryAfter)
                        .map(until -> limited(Duration.between(sent, until).toMillis() / 1000.0)));
    }

    private static Optional<Instant> date(@Nullable String header) {
        var millis = header == null ? -1 : HttpDateTime.parseToEpoch(header);
        return millis < 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    private static Duration limited(double seconds) {
        return Duration.ofSeconds(Math.clamp((long) Math.ceil(seconds), PAUSE_SECONDS_MIN, PAUSE_SECONDS_MAX));
    }

    boolean isSuccess() {
        return HttpStatus.isSuccess(status);
    }

    @Override
    public String toString() {
        return "status " + status
                + retryAfter
                        .map(pause -> " with Retry-After, pausing for " + pause.toSeconds() + " s")
                        .orElse("");
    }
}
