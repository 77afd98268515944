/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.peer.NodeAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class JoinThrottleTest {
    private static final long RATE = 1_000;
    private static final long PLENTY = 1L << 40;
    private static final NodeAddress LEADER = new NodeAddress("127.0.0.1", 1);
    private static final NodeAddress FOLLOWER = new NodeAddress("127.0.0.1", 2);

    private final AtomicLong nanos = new AtomicLong();
    private final JoinThrottle throttle = new JoinThrottle("1", nanos::get);

    @BeforeEach
    void limitJoiningMember() {
        throttle.limit(RATE);
        throttle.setJoining(true);
    }

    @Test
    void joiningMemberWaitsAsLongAsTheRateRequires() throws Exception {
        assertThat(secondsWaitedFor(3 * RATE)).isEqualTo(3);
        assertThat(secondsWaitedFor(RATE)).isEqualTo(1);
    }

    @Test
    void idleTimeDoesNotAllowALargeBurst() throws Exception {
        advance(Duration.ofHours(1));

        assertThat(secondsWaitedFor(2 * RATE)).isEqualTo(2);
    }

    @Test
    void voterIsNotLimited() throws Exception {
        throttle.setJoining(false);

        assertThat(secondsWaitedFor(PLENTY)).isZero();
    }

    @Test
    void rateOfZeroIsUnlimitedAndStaysSo() throws Exception {
        throttle.limit(0);
        throttle.observe(LEADER, new RetainedLog(1, 0));

        assertThat(secondsWaitedFor(PLENTY)).isZero();
    }

    @Test
    void rateDoublesOnlyWhileTheLogGrowsFasterThanTheCopy() {
        reportLogsAfterTenSeconds(PLENTY / 4, PLENTY);
        reportLogsAfterTenSeconds(PLENTY / 4 + 9 * RATE, PLENTY);
        assertThat(throttle.bytesPerSecond()).isEqualTo(RATE);

        reportLogsAfterTenSeconds(PLENTY / 4 + 39 * RATE, PLENTY);
        assertThat(throttle.bytesPerSecond()).isEqualTo(2 * RATE);

        reportLogsAfterTenSeconds(PLENTY / 4 + 69 * RATE, PLENTY);
        reportLogsAfterTenSeconds(PLENTY / 4 + 99 * RATE, PLENTY);
        assertThat(throttle.bytesPerSecond()).isEqualTo(4 * RATE);
    }

    @Test
    void rateDoublesOncePerRoundWhileTheRetainedLogThreatensADisk() {
        reportLogsAfterTenSeconds(600, 400);
        reportLogsAfterTenSeconds(600, 400);

        assertThat(throttle.bytesPerSecond()).isEqualTo(4 * RATE);
    }

    @Test
    void rateDoublesIfAnotherSnapshotIsNeededButNotAfterAFailedAttempt() {
        throttle.transferBegins();
        throttle.transferBegins();
        throttle.transferCompleted();
        assertThat(throttle.bytesPerSecond()).isEqualTo(RATE);

        throttle.transferBegins();
        throttle.transferBegins();

        assertThat(throttle.bytesPerSecond()).isEqualTo(2 * RATE);
    }

    private void reportLogsAfterTenSeconds(long bytes, long spareBytes) {
        advance(Duration.ofSeconds(10));
        throttle.observe(LEADER, new RetainedLog(bytes, spareBytes));
        throttle.observe(FOLLOWER, new RetainedLog(bytes, spareBytes));
    }

    /** Lets a second pass each time the throttle is about to wait, which is when it checks for cancellation. */
    private long secondsWaitedFor(long bytes) throws InterruptedException {
        var before = nanos.get();
        throttle.pace(bytes, () -> {
            advance(Duration.ofSeconds(1));
            return false;
        });
        return Duration.ofNanos(nanos.get() - before).toSeconds();
    }

    private void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
    }
}
