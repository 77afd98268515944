/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.localcluster.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/** The tenant of {@code torture --spread}: which shards it is on, and which of its names can still be split off. */
public final class SpreadTarget {
    private static final String OUTBOX_MESSAGES = "quorummq_outbox_messages{";
    private static final Duration FORWARDING_MAX = Duration.ofMinutes(5);

    private final LocalCluster cluster;
    private final Credential login;
    private final int home;
    private final ForwardingCheck forwarding;
    private final Lock xaLock = new ReentrantLock(true);

    /** The prefixes that have not been split off by themselves, each with its shard. */
    private final Map<String, Integer> movable = new ConcurrentSkipListMap<>();

    /** An idle tenant for each shard that was created for a range. Faults that fill such a shard use it. */
    private final Map<Integer, Credential> neighbors = new ConcurrentSkipListMap<>();

    private SpreadTarget(LocalCluster cluster, Credential login, int home, List<String> prefixes) {
        this.cluster = cluster;
        this.login = login;
        this.home = home;
        this.forwarding = new ForwardingCheck(cluster, login, prefixes);
    }

    /**
     * Spreads a tenant by moving a range of its names to a new shard.
     *
     * @param login a credential that is served by the home shard
     * @param prefixes the names that faults may split off later, each entirely inside or outside the range
     */
    public static SpreadTarget split(
            LocalCluster cluster, Credential login, int home, NameRange range, List<String> prefixes)
            throws IOException, InterruptedException {
        var tenant = new SpreadTarget(cluster, login, home, prefixes);
        cluster.shards().allowSpread(login.tenant().value());
        var away = cluster.shards().split(login.tenant().value(), range);
        prefixes.forEach(prefix -> tenant.movable.put(prefix, range.contains(prefix) ? away : home));
        tenant.addShard(away);
        return tenant;
    }

    private void addShard(int shard) throws IOException, InterruptedException {
        neighbors.put(shard, cluster.shards().createTenant("neighbor-" + shard, shard));
    }

    public TenantName name() {
        return login.tenant();
    }

    int home() {
        return home;
    }

    /** Returns all shards of the tenant, in ascending order. */
    public List<Integer> shards() {
        return Stream.concat(Stream.of(home), rangeShards().stream()).toList();
    }

    /** Returns the shards that were created for ranges. No other tenant sends on them. */
    List<Integer> rangeShards() {
        return List.copyOf(neighbors.keySet());
    }

    /** Returns the credential of a tenant that is entirely on the given shard, if that was created for a range. */
    public Optional<Credential> neighborOn(int shard) {
        return Optional.ofNullable(neighbors.get(shard));
    }

    public ForwardingCheck forwarding() {
        return forwarding;
    }

    /** Returns the lock that separates XA transactions from splits, because a prepared one prevents the split of a range. */
    public Lock xaLock() {
        return xaLock;
    }

    /** Returns the prefixes on the given shard that can still be split off. */
    List<String> movableOn(int shard) {
        return movable.entrySet().stream()
                .filter(prefix -> prefix.getValue() == shard)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Records that a split has moved a prefix to a new shard. */
    void moved(String prefix, int shard) throws IOException, InterruptedException {
        movable.remove(prefix);
        addShard(shard);
    }

    /** Returns the number of messages in the outboxes of a shard. Waits until the shard's leader reports it. */
    long outboxMessages(FaultContext context, int shard) throws Exception {
        var messages = new AtomicLong();
        FaultWaits.until(context, FaultWaits.RECOVERY_MAX, "shard " + shard + " has not reported its outboxes", () -> {
            try {
                var leader = cluster.awaitLeader(shard, FaultWaits.RECOVERY_MAX);
                var metrics = leader.metrics().ofShard(shard);
                messages.set((long) metrics.sum(OUTBOX_MESSAGES));
                return metrics.lines().stream().anyMatch(line -> line.startsWith(OUTBOX_MESSAGES));
            } catch (IOException busy) {
                return false;
            }
        });
        return messages.get();
    }

    /** Waits until every shard of the tenant has reported empty outboxes. The producers must have stopped. */
    public void awaitEmptyOutboxes(FaultContext context) throws Exception {
        for (int shard : shards()) {
            FaultWaits.until(
                    context,
                    FORWARDING_MAX,
                    "the outboxes of shard " + shard + " are not empty",
                    () -> outboxMessages(context, shard) == 0);
        }
    }
}
