/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.gateway.LoginRouting;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.tenant.TenantName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Two nodes, each of which leads one shard and relays the other. Only the engine of shard 1 knows {@link #BOB}, so his
 * login succeeds only if it is routed there.
 */
public final class TwoShardGateways implements LoginRouting, AutoCloseable {
    public static final Credential BOB = new Credential("AKIDbob", "secretKeyOfBob").withFullAccess();
    public static final String BOB_CONNECT = "CONNECT\naccept-version:1.2\nhost:test\nlogin:%s\npasscode:%s\n\n\0"
            .formatted(BOB.secretId(), BOB.secretKey());

    private final GatewayCluster cluster;
    private final TestEngine second;
    private final String nodeId;
    private final AtomicInteger lookups = new AtomicInteger();
    private volatile int shardCount = 2;
    private volatile int shardOfBob = 1;
    private volatile boolean hasHashedPasswords;
    private volatile boolean hasDirectoryPasswords;

    public TwoShardGateways(Path home, String... moreAcceptors) throws Exception {
        cluster = new GatewayCluster(home, moreAcceptors).serve();
        second = cluster.startEngine(cluster.follower(), 1, Files.createDirectory(home.resolve("shard-1")));
        second.credentials().put(BOB.secretId(), BOB);
        nodeId = cluster.engine().engine().server().getNodeID().toString();
        restoreRoutes();
        nodes().forEach(node -> node.routeByLogin(this));
    }

    public void restoreRoutes() {
        cluster.leader().route(0, Route.LOCAL);
        cluster.follower().route(0, cluster.toLeader());
        cluster.follower().route(1, Route.LOCAL);
        cluster.leader()
                .route(
                        1,
                        Route.relay(
                                GatewayCluster.HOST,
                                cluster.follower().relayPort().orElseThrow()));
    }

    /** Returns the node that relays the connections of shard 1, or the one that leads it. */
    public Gateway node(boolean relaysBob) {
        return cluster.node(!relaysBob);
    }

    public List<Gateway> nodes() {
        return List.of(cluster.leader(), cluster.follower());
    }

    public String endpoint(boolean relaysBob, String acceptor) {
        return GatewayCluster.HOST + ":" + node(relaysBob).port(acceptor).orElseThrow();
    }

    public Gateway gatewayWithoutEngine(MemoryBudget budget) throws IOException {
        var gateway = cluster.gateway(budget, "");
        gateway.routeByLogin(this);
        return gateway;
    }

    public TestEngine engine(int shard) {
        return shard == 0 ? cluster.engine() : second;
    }

    public void advance(Duration time) {
        cluster.advance(time);
    }

    public void shardOfBob(int shard) {
        shardOfBob = shard;
    }

    public void shardCount(int count) {
        shardCount = count;
    }

    public void hasHashedPasswords(boolean hasAny) {
        hasHashedPasswords = hasAny;
    }

    public void hasDirectoryPasswords(boolean hasAny) {
        hasDirectoryPasswords = hasAny;
    }

    @Override
    public int shardCount() {
        return shardCount;
    }

    /** Returns how often the gateways have looked up a user. */
    public int lookups() {
        return lookups.get();
    }

    @Override
    public int shardOf(String user) {
        lookups.incrementAndGet();
        return user.equals(BOB.secretId()) ? shardOfBob : 0;
    }

    @Override
    public int shardOf(TenantName tenant) {
        return 0;
    }

    @Override
    public ExternalLogins externalLogins() {
        return ExternalLogins.DISABLED;
    }

    @Override
    public int defaultTenantShard() {
        return 0;
    }

    @Override
    public String nodeId() {
        return nodeId;
    }

    @Override
    public boolean hasHashedPasswords() {
        return hasHashedPasswords;
    }

    @Override
    public boolean needsPasswords() {
        return hasHashedPasswords || hasDirectoryPasswords;
    }

    @Override
    public void close() {
        second.close();
        cluster.close();
    }
}
