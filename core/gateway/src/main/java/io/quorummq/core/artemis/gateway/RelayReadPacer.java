/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.time.Duration;

/**
 * Decides when a relay pauses its reads from a client, so that one read collects several of the client's writes. The
 * relay does not decode the protocol. Unless the leader reports that the client is streaming, the client may be waiting
 * for a response. The relay then pauses only after several writes without a response, and only for a fraction of the
 * usual time between responses.
 */
final class RelayReadPacer {
    /** Without the leader's report, the pause follows this read, so a client that waits after no more writes is not delayed. */
    private static final int UNANSWERED_READS_MIN = 3;

    /** A pause lasts at most this fraction (one in N) of the average time between responses. */
    private static final int PARTS_OF_INTERVAL = 4;

    /** A shorter pause costs more than the reads that it saves. */
    private static final long PAUSE_NANOS_MIN = 500_000;

    /** A connection that has had no response for this long is not streaming. */
    private static final long IDLE_NANOS = 100_000_000;

    private static final int AVERAGED_INTERVALS = 8;

    private final long pauseNanosMax;
    private long lastResponseNanos;
    private long intervalNanos;
    private int unansweredReads;
    private boolean isReportedStreaming;

    RelayReadPacer(Duration pauseMax, long nowNanos) {
        pauseNanosMax = pauseMax.toNanos();
        lastResponseNanos = nowNanos;
    }

    /** Records that the leader has sent data to the client. */
    void recordResponse(long nowNanos, boolean isStreaming) {
        isReportedStreaming = isStreaming;
        var interval = nowNanos - lastResponseNanos;
        intervalNanos = interval > IDLE_NANOS ? 0 : intervalNanos + (interval - intervalNanos) / AVERAGED_INTERVALS;
        lastResponseNanos = nowNanos;
        unansweredReads = 0;
    }

    /** Records a read from the client, and returns the time to wait before the next one, or 0. */
    long pauseNanosAfterRead(int bytes, long nowNanos) {
        unansweredReads = Math.min(UNANSWERED_READS_MIN, unansweredReads + 1);
        // After a full read, a pause would only limit the throughput.
        if (pauseNanosMax == 0 || bytes >= GatewayLimits.READ_BYTES_MAX || nowNanos - lastResponseNanos > IDLE_NANOS) {
            return 0;
        }
        if (isReportedStreaming) {
            // These pauses end together, so that a thread wakes once for all of its connections.
            return pauseNanosMax - Math.floorMod(nowNanos, pauseNanosMax);
        }
        var pause = Math.min(pauseNanosMax, intervalNanos / PARTS_OF_INTERVAL);
        return unansweredReads == UNANSWERED_READS_MIN && pause >= PAUSE_NANOS_MIN ? pause : 0;
    }
}
