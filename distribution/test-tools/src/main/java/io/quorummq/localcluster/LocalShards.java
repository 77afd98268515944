/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.ShardListing;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.NameRange;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/** Manages the shards of a local test cluster and places tenants on them, with the commands that an operator uses. */
public final class LocalShards {
    private static final String FULL_ACCESS = "--role=" + Credential.FULL_ACCESS;
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    private static final int ATTEMPTS_MAX = 3;

    private final LocalCluster cluster;
    private final SecureRandom random;

    LocalShards(LocalCluster cluster, SecureRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Creates a tenant on the given shard, and returns a new credential of it. */
    public Credential createTenant(String name, int shard) throws IOException, InterruptedException {
        try (var cmq = cluster.cmq(cluster.awaitLeader(WAIT_MAX))) {
            cmq.call("CreateTenant", Map.of("tenantName", name, "shard", Integer.toString(shard)))
                    .get();
        } catch (ExecutionException e) {
            throw new ClusterFailure("failed to create tenant " + name + " on shard " + shard + ": " + e.getCause());
        }
        var login = Credential.generate(random).withTenant(name);
        run(
                "credential",
                "add",
                login.secretId(),
                "--secret-key=" + login.secretKey(),
                "--tenant=" + name,
                FULL_ACCESS);
        return login;
    }

    /** Returns a new credential of a tenant that is served by the shard of the given name. */
    public Credential createLoginNear(String tenant, String name) throws IOException, InterruptedException {
        var login = Credential.generate(random).withTenant(tenant);
        run(
                "credential",
                "add",
                login.secretId(),
                "--secret-key=" + login.secretKey(),
                "--tenant=" + tenant,
                "--near=" + name,
                FULL_ACCESS);
        return login;
    }

    /** Allows splits inside a tenant. */
    public void allowSpread(String tenant) throws IOException, InterruptedException {
        run("tenant", "set", tenant, "spread=1");
    }

    /** Lists the shards, which must all have a leader. From now on, the cluster's health includes all of them. */
    public ShardListing list() throws IOException, InterruptedException {
        var listing = JsonCodec.parse(run("shard", "list", "--json"), ShardListing.class);
        cluster.setShardCount(listing.shards().size());
        return listing;
    }

    /** Moves a tenant to a new shard, and returns when that has finished. */
    public void split(String tenant) throws IOException, InterruptedException {
        run("shard", "split", "--tenant=" + tenant);
        list();
    }

    /** Moves a range of a spread tenant's names to a new shard, and returns that shard when the split has finished. */
    public int split(String tenant, NameRange range) throws IOException, InterruptedException {
        var words = new ArrayList<>(List.of("shard", "split", "--tenant=" + tenant, "--from=" + range.from()));
        range.to().ifPresent(to -> words.add("--to=" + to));
        run(words.toArray(String[]::new));
        return list().shards().size() - 1;
    }

    /** Returns the highest term of each shard that any node reports. All nodes must respond. */
    public List<Long> terms() throws IOException {
        var scrapes = new ArrayList<NodeMetrics>();
        for (var node : cluster.nodes()) {
            scrapes.add(node.metrics());
        }
        return IntStream.range(0, cluster.shardCount())
                .mapToObj(shard -> scrapes.stream()
                        .mapToLong(node -> node.term(shard))
                        .max()
                        .orElseThrow())
                .toList();
    }

    /** Transfers each shard to the leader that {@link #evenLeaders} names. */
    public void spreadLeaders() throws IOException, InterruptedException {
        var leaders = evenLeaders();
        for (var shard = 0; shard < leaders.size(); shard++) {
            transfer(shard, leaders.get(shard));
        }
    }

    /**
     * Returns a leader for each shard, spread evenly over the nodes. If every node has every shard, the nodes take
     * turns, beginning with n1 for shard 0.
     */
    public List<LocalNode> evenLeaders() throws InterruptedException {
        var shards = IntStream.range(0, cluster.shardCount());
        if (!cluster.placement().isPartial()) {
            var nodes = cluster.nodes();
            return shards.mapToObj(shard -> nodes.get(shard % nodes.size())).toList();
        }
        var snapshot = cluster.placement().snapshot();
        return LeaderAssignment.of(shards.mapToObj(snapshot::votersOf).toList()).stream()
                .map(cluster::node)
                .toList();
    }

    /** Makes the node the leader of the shard. A transfer is an election, so it is repeated if the node loses. */
    public void transfer(int shard, LocalNode next) throws IOException, InterruptedException {
        var output = "";
        for (var attempt = 0; !next.isLeader(shard); attempt++) {
            if (attempt == ATTEMPTS_MAX) {
                throw new ClusterFailure(
                        next + " is not the leader of shard " + shard + " after " + attempt + " transfers: " + output);
            }
            var outcome = next.command("cluster", "transfer", next.label(), "--shard=" + shard);
            output = (outcome.out() + outcome.err()).strip();
            cluster.awaitHealthy(WAIT_MAX);
        }
    }

    private String run(String... words) throws IOException, InterruptedException {
        return cluster.awaitLeader(WAIT_MAX).commandOutput(words);
    }
}
