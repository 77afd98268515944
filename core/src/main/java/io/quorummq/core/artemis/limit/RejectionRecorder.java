/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts how often each resource limit (on connections, sessions, queues and so on) rejects a client, creates the error
 * for that client, and logs a warning at most once a minute for each.
 */
final class RejectionRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(RejectionRecorder.class);

    private final ResourceLimits limits;
    private final LogLimiter warnings;
    private final Map<ResourceLimit, Long> counts = new EnumMap<>(ResourceLimit.class);

    RejectionRecorder(ResourceLimits limits, InstantSource clock) {
        this.limits = limits;
        this.warnings = new LogLimiter(Duration.ofMinutes(1), clock);
    }

    /**
     * Records a rejection and returns the error for the client.
     *
     * @param client the remote address of the client, or another description of it
     */
    synchronized LimitExceededException reject(ResourceLimit limit, String client) {
        var message = ResourceLimit.ERROR_PREFIX + ": " + limit.describe(limits.max(limit));
        var count = counts.merge(limit, 1L, Long::sum);
        if (warnings.allows(limit)) {
            LOG.warn(
                    "{}. Rejected {}; rejections so far: {}. Raise the limit or reduce the clients' use of this resource",
                    message,
                    client,
                    count);
        }
        return new LimitExceededException(message);
    }

    /** Records that a connection is closed, because its usage exceeds the limit. */
    synchronized void recordClosure(ResourceLimit limit, String client, long used) {
        var count = counts.merge(limit, 1L, Long::sum);
        if (warnings.allows(limit)) {
            LOG.warn(
                    "Closing the connection from {}, which has reached {}; allowed: {}. Connections closed so far: {}",
                    client,
                    used,
                    limit.describe(limits.max(limit)),
                    count);
        }
    }

    synchronized long count(ResourceLimit limit) {
        return counts.getOrDefault(limit, 0L);
    }
}
