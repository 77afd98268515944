/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.split.NameLoad;
import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lets random clusters grow, and checks every automatic step. */
final class AutoSplitSimulationTest {
    private static final int HISTORIES = 500;
    private static final int STEPS_MAX = 60;

    private final Set<String> seen = new HashSet<>();

    @Test
    void everyHistorySettlesWithSafeAndUsefulSteps() {
        for (var seed = 0; seed < HISTORIES; seed++) {
            try {
                run(new Random(seed * 0x9E3779B97F4A7C15L));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }

        assertThat(seen).contains("QUEUE_COUNT", "QUEUE_LIMIT", "LOAD", "transfer", "16 shards", "login moved");
    }

    private void run(Random random) {
        var cluster =
                new SimulatedShards(List.of(1, 3, 3, 4, 6, 9, 15).get(random.nextInt(7)), 128L << random.nextInt(10));
        if (cluster.nodes.size() == 15 && random.nextBoolean()) {
            // The operator has added most of the shards that a cluster can have.
            for (var first = 1; first < 13; first++) {
                cluster.addShard(cluster.nodes.get(first), cluster.nodes.subList(first, first + 3));
            }
            cluster.balance();
        }
        for (var tenants = 1 + random.nextInt(6); tenants > 0; tenants--) {
            var tenant = new Tenant(new TenantName("t" + tenants), Map.of(), 1, random.nextInt(cluster.leaders.size()));
            cluster.tenants.put(tenant.name(), randomTenant(tenant.withSpread(random.nextInt(3) > 0), random));
            settle(cluster);
        }
    }

    private static SimulatedShards.Part randomTenant(Tenant tenant, Random random) {
        var count = 1 + random.nextInt(40);
        var queuesEach = 1 << random.nextInt(13);
        var rateEach = random.nextInt(1500) / (double) count;
        var hotRate = random.nextInt(4) == 0 ? 1000 : 0;
        var names = IntStream.range(0, count)
                .mapToObj(n -> new NameLoad(
                        tenant.name(),
                        "q" + n,
                        1 + random.nextInt(queuesEach),
                        n == 0 ? rateEach + hotRate : rateEach,
                        0))
                .toList();
        var logins = new ArrayList<Group>();
        for (var login = random.nextInt(4); login > 0; login--) {
            var near = Optional.of("q" + random.nextInt(count)).filter(name -> random.nextBoolean());
            var consumed = List.of("q" + random.nextInt(count), "q" + random.nextInt(count));
            logins.add(new Group("login" + login, near, Set.copyOf(consumed), Set.of(), false));
        }
        return new SimulatedShards.Part(tenant, names, logins);
    }

    private void settle(SimulatedShards cluster) {
        for (var steps = 0; ; steps++) {
            var next = cluster.decideAfter(Duration.ofMinutes(10)).step();
            if (next.isEmpty()) {
                return;
            }
            assertThat(steps).as("steps without settling").isLessThan(STEPS_MAX);
            var limitsBefore =
                    cluster.nodes.stream().mapToLong(cluster::queuesMaxOn).min();
            if (next.get() instanceof SplitDecision.Split split && split.part().range() != null) {
                assertThat(cluster.tenants.get(split.part().tenant()).tenant().isSpread())
                        .isTrue();
            }
            cluster.perform(next.get());
            if (next.get() instanceof SplitDecision.Split split) {
                seen.add(split.need().cause().name());
                checkHeap(cluster, limitsBefore.orElseThrow());
                checkUsefulness(cluster, split.need());
                checkLogins(cluster);
            } else {
                seen.add("transfer");
            }
            cluster.balance();
        }
    }

    private void checkHeap(SimulatedShards cluster, long limitBefore) {
        assertThat(cluster.leaders).hasSizeLessThanOrEqualTo(16);
        seen.add(cluster.leaders.size() + " shards");
        for (var shard = 0; shard < cluster.leaders.size(); shard++) {
            for (var node : cluster.holders.get(shard)) {
                assertThat(cluster.replicaMegabytesOn(node)).isGreaterThanOrEqualTo(64);
                if (cluster.queuesMaxOn(node) < limitBefore) {
                    assertThat(cluster.queuesOn(shard))
                            .as("queues of shard %d", shard)
                            .isLessThan(cluster.queuesMaxOn(node));
                }
            }
        }
    }

    private static void checkUsefulness(SimulatedShards cluster, SplitNeed need) {
        var before = need.shard();
        var target = cluster.leaders.size() - 1;
        assertThat(cluster.nodes).hasSizeGreaterThan(need.cause() == SplitNeed.Cause.QUEUE_COUNT ? target : 1);
        if (need.cause() == SplitNeed.Cause.LOAD) {
            assertThat(cluster.rateOn(target)).isBetween(before.rate() / 6, before.rate() * 5 / 6);
        } else {
            assertThat(10 * cluster.queuesOn(target)).isBetween(before.queues(), 9 * before.queues());
        }
    }

    private void checkLogins(SimulatedShards cluster) {
        for (var part : cluster.tenants.values()) {
            for (var login : part.groups()) {
                var shard = part.shardOf(login);
                assertThat(login.names())
                        .allMatch(name -> part.tenant().shardOf(name) == shard, "are with their login");
                if (shard != part.tenant().shard()) {
                    seen.add("login moved");
                }
            }
        }
    }
}
