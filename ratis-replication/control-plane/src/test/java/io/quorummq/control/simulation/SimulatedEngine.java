/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.ShardEngine;
import io.quorummq.core.CmqError;
import io.quorummq.core.Precondition;
import io.quorummq.core.tenant.ConsumerLogins;
import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.SharedLimits;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Stands in for the broker of one term. It has tenants, messages and a configuration revision. */
final class SimulatedEngine implements ShardEngine, Tenants {
    private static final String NOT_SIMULATED = "logins and limits are not simulated";

    final LeaderFiles leader;
    private final SimulatedCluster cluster;
    private final SimulatedOwnership ownership;
    private final EngineFiles files;
    private Optional<ConfigRevision> revision;
    private Runnable afterClose = () -> {};
    private boolean isActive;

    SimulatedEngine(
            SimulatedCluster cluster, int shard, LeaderFiles leader, Executor thread, Optional<ConfigRevision> revision)
            throws IOException {
        this.cluster = cluster;
        this.leader = leader;
        this.revision = revision;
        files = new EngineFiles(leader);
        ownership = new SimulatedOwnership(
                shard,
                files,
                new FutureExecutor(task -> thread.execute(() -> {
                    if (isActive) {
                        task.run();
                        cluster.checker.checkOwners();
                    }
                })));
    }

    static SimulatedEngine of(LeaderContext leader) {
        return (SimulatedEngine) leader.engine();
    }

    int shard() {
        return ownership.shard();
    }

    /** Returns the tenant if this engine serves the name. */
    Optional<Tenant> serving(TenantName tenant, String name) {
        return files.find(tenant).filter(known -> !known.isUnreadable() && known.shardOf(name) == shard());
    }

    CompletableFuture<Void> send(Message message) {
        return ownership.run(() -> {
            if (serving(message.tenant(), message.name())
                    .filter(known -> known.createdMillis() == message.createdMillis())
                    .filter(known -> !files.stageOf(known).isClosed())
                    .isEmpty()) {
                throw new MisroutedException(message.tenant(), shard());
            }
            files.setMessages(
                    Stream.concat(files.messages().stream(), Stream.of(message)).toList());
            cluster.checker.confirmed(message);
        });
    }

    CompletableFuture<Void> consumeAll(TenantName tenant) {
        return ownership.run(() -> {
            var isKept = files.messages().stream()
                    .collect(Collectors.partitioningBy(
                            message -> !message.tenant().equals(tenant)));
            isKept.getOrDefault(false, List.of()).forEach(cluster.checker::consumed);
            files.setMessages(isKept.getOrDefault(true, List.of()));
        });
    }

    List<Message> messages() {
        return files.messages();
    }

    long revision() {
        return revision.map(ConfigRevision::number).orElse(0L);
    }

    void reload(ConfigRevision next) {
        revision = Optional.of(next);
        cluster.checker.runsWith(this, revision);
    }

    void afterClose(Runnable action) {
        afterClose = action;
    }

    @Override
    public void start() {
        isActive = true;
        cluster.checker.started(this);
        cluster.checker.runsWith(this, revision);
    }

    @Override
    public boolean isActive() {
        return isActive;
    }

    @Override
    public void close() {
        isActive = false;
        afterClose.run();
    }

    @Override
    public void abandon() {
        isActive = false;
    }

    @Override
    public Tenants tenants() {
        return this;
    }

    @Override
    public SimulatedOwnership ownership() {
        return ownership;
    }

    @Override
    public boolean exists(TenantName name) {
        return files.find(name).isPresent();
    }

    @Override
    public Tenant get(TenantName name) {
        return ownership.get(name);
    }

    @Override
    public Tenant prepare(Tenant tenant) {
        if (exists(tenant.name())) {
            throw CmqError.PARAMETERS_ERROR.because("tenant", tenant.name(), "a different name");
        }
        return tenant.createdMillis() == 0
                ? tenant.createdAt(cluster.loop.instant().toEpochMilli())
                : tenant;
    }

    @Override
    public CompletionStage<Void> create(Tenant tenant) {
        return ownership.run(() -> files.store(prepare(tenant)));
    }

    @Override
    public CompletionStage<Tenant> change(TenantName name, UnaryOperator<Tenant> change) {
        var after = new AtomicReference<Tenant>();
        return ownership
                .run(() -> files.store(after.updateAndGet(_ -> change.apply(get(name)))))
                .thenApply(_ -> after.get());
    }

    @Override
    public CompletionStage<Void> delete(TenantName name, Precondition precondition) {
        return ownership.run(() -> {
            requireDeletable(name);
            files.retain(other -> !other.equals(name));
        });
    }

    @Override
    public void requireDeletable(TenantName name) {
        ownership.requireNoMessages(get(name).name());
    }

    @Override
    public TenantName actingFor(String account, Optional<TenantName> asked) {
        throw new UnsupportedOperationException(NOT_SIMULATED);
    }

    @Override
    public boolean seesAllTenants(String account) {
        return isOperator(account);
    }

    @Override
    public boolean isOperator(String account) {
        throw new UnsupportedOperationException(NOT_SIMULATED);
    }

    @Override
    public void admit(TenantName tenant, TrafficClass traffic) {
        throw new UnsupportedOperationException(NOT_SIMULATED);
    }

    @Override
    public List<Tenants.TenantStatistics> statistics(Predicate<TenantName> wanted) {
        throw new UnsupportedOperationException(NOT_SIMULATED);
    }

    @Override
    public ConsumerLogins consumerLogins() {
        throw new UnsupportedOperationException(NOT_SIMULATED);
    }

    @Override
    public SharedLimits sharedLimits() {
        throw new UnsupportedOperationException(NOT_SIMULATED);
    }
}
