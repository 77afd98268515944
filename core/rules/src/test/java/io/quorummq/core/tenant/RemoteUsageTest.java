/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how the shards of one tenant share its limits. */
final class RemoteUsageTest {
    private static final long SECOND = 1_000_000_000;

    private long now;
    private Tenant tenant = new Tenant(new TenantName("acme"), Map.of(Quota.REQUESTS, 600L));
    private final List<RateLimiter> limiters = IntStream.range(0, 6)
            .mapToObj(shard ->
                    new RateLimiter(quota -> tenant.limit(quota), quota -> quota.exceededBy(tenant), () -> now))
            .toList();
    private final List<RemoteUsage> remotes = limiters.stream()
            .map(limiter -> new RemoteUsage(limiter, () -> now))
            .toList();

    @Test
    void busyShardsDivideWhatTheOthersLeave() {
        run(3, 1, 1000, 1000, 1000, 100, 0, 0);

        var admitted = run(10, 1, 1000, 1000, 1000, 100, 0, 0);

        assertThat(admitted[3]).isEqualTo(1000);
        assertThat(IntStream.of(admitted).sum()).isBetween(5900, 6100);
        assertThat(admitted[0]).isBetween(1600, 1750);
    }

    @Test
    void onlyBusyShardGetsTheWholeRate() {
        run(3, 1, 1000, 1000, 0, 0, 0, 0);
        run(1, 1, 1000, 0, 0, 0, 0, 0);

        assertThat(run(10, 1, 1000, 0, 0, 0, 0, 0)[0]).isBetween(5990, 6010);
    }

    @Test
    void messagesThatExceedASecondOfTheRateDoNotRaiseTheTotal() {
        tenant = new Tenant(tenant.name(), Map.of(Quota.BYTES, 1000L));
        run(20, 5000, 100, 100, 0, 0, 0, 0);

        assertThat(IntStream.of(run(100, 5000, 100, 100, 0, 0, 0, 0)).sum()).isBetween(19, 21);
    }

    @Test
    void countsOfASilentShardStayAndItsConnectionsAndRatesExpire() {
        var remote = remotes.get(0);
        var busy = new UsageReport.Rates(Map.of(TrafficClass.SEND, 600.0), 0);
        remote.accept(report(1, Map.of(Quota.QUEUES, 9L), busy));
        remote.accept(report(1, Map.of(Quota.QUEUES, 3L, Quota.CONNECTIONS, 2L), busy));
        remote.accept(report(2, Map.of(Quota.QUEUES, 4L), busy));
        assertThat(remote.of(Quota.CONNECTIONS)).isEqualTo(2);
        assertThat(limiters.get(0).perSecond(1)).isEqualTo(200);

        now += 5 * SECOND;
        remote.refresh();

        assertThat(remote.of(Quota.QUEUES)).isEqualTo(7);
        assertThat(remote.of(Quota.CONNECTIONS)).isZero();
        assertThat(limiters.get(0).perSecond(1)).isEqualTo(600);
    }

    /** Offers each shard the given number of sends per second, and returns how many each has admitted. */
    private int[] run(int seconds, long bytes, int... offered) {
        var admitted = new int[offered.length];
        for (var tick = 1; tick <= seconds * 100; tick++) {
            now += SECOND / 100;
            for (var shard = 0; shard < offered.length; shard++) {
                var limiter = limiters.get(shard);
                for (var i = 0; i < offered[shard] / 100 && limiter.nanosUntilFree() == 0; i++) {
                    limiter.admit(TrafficClass.SEND, Duration.ZERO);
                    limiter.sent(() -> bytes);
                    admitted[shard]++;
                }
            }
            if (tick % 100 == 0) {
                exchange();
            }
        }
        return admitted;
    }

    private void exchange() {
        for (var shard = 0; shard < limiters.size(); shard++) {
            var report = report(shard, Map.of(), limiters.get(shard).sample());
            IntStream.range(0, remotes.size())
                    .filter(other -> other != report.shard())
                    .forEach(other -> remotes.get(other).accept(report));
        }
    }

    private UsageReport report(int shard, Map<Quota, Long> used, UsageReport.Rates rates) {
        return new UsageReport(tenant.name(), 0, shard, tenant.limits(), used, rates);
    }
}
