/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.core.thread.Threads;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.torture.fault.SpreadTarget;
import io.quorummq.torture.load.LoadLogins;
import io.quorummq.torture.load.LoadSettings;
import io.quorummq.torture.load.TortureLoad;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The workloads of a run of the fault-injection test. Each shard with which the cluster began has one that sends until the end. */
final class Workloads implements AutoCloseable {
    private static final String SPREAD_TENANT = "spread";

    private final LocalCluster cluster;
    private final TortureSettings settings;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final Consumer<String> out;
    private final List<TenantWorkload> all = new CopyOnWriteArrayList<>();
    private final ApplicationWorkload applications;
    private volatile @Nullable SpreadTarget spread;

    Workloads(
            LocalCluster cluster,
            TortureSettings settings,
            LongSupplier nanoTime,
            InstantSource clock,
            Consumer<String> out) {
        this.cluster = cluster;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.out = out;
        this.applications = new ApplicationWorkload(cluster, settings, nanoTime, out);
    }

    ApplicationWorkload applications() {
        return applications;
    }

    /** Assigns the default tenant to shard 0 and a new tenant to each other shard, without starting any client. */
    void createForAllShards() throws IOException, InterruptedException {
        add(LoadLogins.of(cluster.access().credential()), 0);
        for (var shard = 1; shard < settings.shards(); shard++) {
            create(shard);
        }
    }

    /** Creates a tenant on the last shard and splits a range of its names off, without starting its clients. */
    SpreadTarget createSpread() throws Exception {
        var home = settings.shards() - 1;
        var login = cluster.shards().createTenant(SPREAD_TENANT, home);
        var tenant = SpreadTarget.split(cluster, login, home, LoadLogins.AWAY, LoadLogins.JMS_NAMES);
        spread = tenant;
        add(LoadLogins.spread(login, name -> cluster.shards().createLoginNear(SPREAD_TENANT, name)), home);
        return tenant;
    }

    Optional<SpreadTarget> spreadTenant() {
        return Optional.ofNullable(spread);
    }

    /** Starts all clients. */
    void start() throws Exception {
        applications.load().start();
        inParallel(TenantWorkload::start);
        spreadTenant()
                .ifPresent(tenant -> all.stream()
                        .filter(workload ->
                                tenant.name().equals(workload.login().tenant()))
                        .forEach(workload -> workload.load().startMovers(tenant.xaLock())));
    }

    /** Creates a tenant on the given shard, without starting its clients. */
    TenantWorkload create(int shard) throws IOException, InterruptedException {
        return add(LoadLogins.of(cluster.shards().createTenant("tenant-" + all.size(), shard)), shard);
    }

    private TenantWorkload add(LoadLogins logins, int shard) {
        var login = logins.home();
        var seed = settings.seed() + all.size();
        var load = LoadSettings.of(
                        settings.bodyLength(), (double) settings.messagesPerSecond() / settings.loadedShards())
                .to(settings.outlets());
        var workload = new TenantWorkload(
                login,
                shard,
                load,
                (history, shape) -> new TortureLoad(
                        cluster.access(login), logins, history, shape, nanoTime, clock, new SplittableRandom(seed)),
                nanoTime,
                line -> out.accept(all.size() == 1 ? line : login.tenant() + ": " + line));
        all.add(workload);
        return workload;
    }

    List<TenantWorkload> all() {
        return List.copyOf(all);
    }

    List<TenantWorkload> sending() {
        return all.stream().filter(TenantWorkload::isSending).toList();
    }

    /** Records the shard of the newest workload, and stops the producers of the others that were added by faults. */
    void settleNewest(int shard) throws InterruptedException {
        var newest = all.size() - 1;
        all.get(newest).movedTo(shard);
        for (var earlier : all().subList(settings.loadedShards(), newest)) {
            earlier.stopSending();
        }
    }

    /** Returns the sending workloads on the given shard, oldest first. */
    List<TenantWorkload> on(int shard) {
        return sending().stream()
                .filter(workload -> shardsOf(workload).contains(shard))
                .toList();
    }

    List<Integer> shardsOf(TenantWorkload workload) {
        return spreadTenant()
                .filter(tenant -> tenant.name().equals(workload.login().tenant()))
                .map(SpreadTarget::shards)
                .orElse(List.of(workload.shard()));
    }

    List<TortureLoad> loads() {
        return all.stream().map(TenantWorkload::load).toList();
    }

    long sum(ToLongFunction<TortureLoad> count) {
        return loads().stream().mapToLong(count).sum();
    }

    /** Performs a step for all workloads at the same time, and throws the first failure when all have finished. */
    void inParallel(Step step) throws Exception {
        var threads = Threads.cached("torture-tenant");
        try {
            var tasks = all.stream()
                    .<Callable<Boolean>>map(workload -> () -> {
                        step.perform(workload);
                        return true;
                    })
                    .toList();
            for (var done : threads.invokeAll(tasks)) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            threads.shutdownNow();
        }
    }

    @Override
    public void close() {
        applications.close();
        spreadTenant().ifPresent(tenant -> tenant.forwarding().close());
        all.forEach(TenantWorkload::close);
    }

    /** See {@link #inParallel}. */
    interface Step {
        void perform(TenantWorkload workload) throws Exception;
    }
}
