/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.feature.outbox.ShardTransport;
import io.quorummq.core.artemis.tenant.TestRanges;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Engines that share the default tenant and reach each other's queues. Shard N has the names that begin with the Nth prefix. */
public final class LinkedShards implements AutoCloseable {
    private final List<TestEngine> engines = new ArrayList<>();

    private final Tenant tenant;

    /** Decides what happens to a request between two shards. */
    public volatile Network network = (from, to, request, deliver) -> deliver.get();

    /** How long a request may be on its way. */
    public volatile Duration requestMax = Duration.ofSeconds(5);

    /** Carries a request between two shards. */
    public interface Network {
        CompletableFuture<byte[]> carry(int from, int to, byte[] request, Supplier<CompletableFuture<byte[]>> deliver);
    }

    /** Links running engines. The test's credential is served by the first, which is shard 0 and has all other names. */
    public LinkedShards(List<TestEngine> running, String... prefixes) {

        var record = new Tenant(TenantName.DEFAULT, Map.of(), 1, 0).withSpread(true);
        for (var shard = 1; shard <= prefixes.length; shard++) {
            record = TestRanges.withPrefix(record, prefixes[shard - 1], shard);
        }
        this.tenant = record;
        engines.addAll(running);
        for (var shard = 0; shard < engines.size(); shard++) {
            link(shard);
        }
    }

    /** Starts an engine for shard 0 and one for each prefix. */
    public static LinkedShards start(Path directory, Function<Path, TestEngine> factory, String... prefixes)
            throws IOException {
        var running = new ArrayList<TestEngine>();
        for (var shard = 0; shard <= prefixes.length; shard++) {
            var engine = factory.apply(Files.createDirectory(directory.resolve("shard-" + shard)));
            running.add(shard == 0 ? engine : engine.asShard(shard));
        }
        return new LinkedShards(running, prefixes);
    }

    public TestEngine shard(int number) {
        return engines.get(number);
    }

    private void link(int shard) {
        var tenants = shard(shard).broker().tenants().orElseThrow();
        TestRanges.store(tenants, tenant);
        shard(shard).beforeEachStart(engine -> {
            engine.remote()
                    .connect((to, request) -> network.carry(
                                    shard,
                                    to,
                                    request,
                                    () -> shard(to).running().remote().receive(request))
                            .orTimeout(requestMax.toMillis(), TimeUnit.MILLISECONDS));
            engine.outboxes().connect(new ShardTransport() {
                @Override
                public int shardOf(TenantName name, String address) {
                    return tenant.shardOf(address);
                }

                @Override
                public CompletableFuture<byte[]> send(int to, byte[] batch) {
                    return shard(to).running().outboxes().receive(batch).orTimeout(5, TimeUnit.SECONDS);
                }
            });
        });
    }

    @Override
    public void close() {
        engines.forEach(TestEngine::close);
    }
}
