/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.thread.DaemonThreadFactory;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.torture.load.LoadSettings;
import io.quorummq.torture.load.TortureLoad;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** The workloads of a run of the fault-injection test ({@code quorummq torture}). Each shard with which the cluster began has one that sends until the end. */
final class Workloads implements AutoCloseable {
    private final LocalCluster cluster;
    private final TortureSettings settings;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final Consumer<String> out;
    private final List<TenantWorkload> all = new CopyOnWriteArrayList<>();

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
    }

    /** Assigns the default tenant to shard 0 and a new tenant to each other shard, without starting any client. */
    void createForAllShards() throws IOException, InterruptedException {
        add(cluster.access().credential(), 0);
        for (var shard = 1; shard < settings.shards(); shard++) {
            create(shard);
        }
    }

    /** Creates a tenant on the given shard, without starting its clients. */
    TenantWorkload create(int shard) throws IOException, InterruptedException {
        return add(cluster.shards().createTenant("tenant-" + all.size(), shard), shard);
    }

    private TenantWorkload add(Credential login, int shard) {
        var seed = settings.seed() + all.size();
        var load = LoadSettings.of(settings.bodyLength(), (double) settings.messagesPerSecond() / settings.shards())
                .to(settings.outlets());
        var workload = new TenantWorkload(
                login,
                shard,
                load,
                (history, shape) -> new TortureLoad(
                        cluster.access(login), history, shape, nanoTime, clock, new SplittableRandom(seed)),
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
        for (var earlier : all().subList(settings.shards(), newest)) {
            earlier.stopSending();
        }
    }

    /** Returns the sending workloads on the given shard, oldest first. */
    List<TenantWorkload> on(int shard) {
        return sending().stream().filter(workload -> workload.shard() == shard).toList();
    }

    List<TortureLoad> loads() {
        return all.stream().map(TenantWorkload::load).toList();
    }

    long sum(ToLongFunction<TortureLoad> count) {
        return loads().stream().mapToLong(count).sum();
    }

    /** Performs a step for all workloads at the same time, and throws the first failure when all have finished. */
    void inParallel(Step step) throws Exception {
        var threads = Executors.newCachedThreadPool(new DaemonThreadFactory("torture-tenant"));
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
        all.forEach(TenantWorkload::close);
    }

    /** See {@link #inParallel}. */
    interface Step {
        void perform(TenantWorkload workload) throws Exception;
    }
}
