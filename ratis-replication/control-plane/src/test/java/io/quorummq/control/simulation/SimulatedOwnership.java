/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TenantOwnership;
import io.quorummq.core.thread.FutureExecutor;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** A model of {@code ArtemisTenantOwnership}, with the same rules and without queues. */
record SimulatedOwnership(int shard, EngineFiles files, FutureExecutor control) implements TenantOwnership {
    /** A change of the engine's files. */
    interface Change {
        void run() throws IOException;
    }

    CompletableFuture<Void> run(Change change) {
        return control.call(() -> {
            change.run();
            return null;
        });
    }

    @Override
    public List<Tenant> records() {
        return files.records();
    }

    @Override
    public Optional<Tenant> find(TenantName name) {
        return files.find(name);
    }

    Tenant get(TenantName name) {
        return find(name).orElseThrow(() -> CmqError.PARAMETERS_ERROR.because("tenant", name, "an existing tenant"));
    }

    boolean isForeign(Tenant stored) {
        return !stored.shards().contains(shard);
    }

    @Override
    public void requireRoutedCorrectly(TenantName name) {
        if (find(name).map(this::isForeign).orElse(shard != 0)) {
            throw new MisroutedException(name, shard);
        }
    }

    @Override
    public CompletionStage<Optional<Tenant>> adopt(Tenant tenant) {
        return control.call(() -> {
            if (isObsolete(tenant)) {
                return Optional.empty();
            }
            var known = find(tenant.name());
            if (tenant.name().isDefault()
                    || same(tenant)
                            .filter(stored -> !isForeign(stored) || stored.shard() >= shard)
                            .isPresent()) {
                return known;
            }
            requireNoMessages(tenant.name());
            files.store(tenant.onShard(shard));
            return find(tenant.name());
        });
    }

    private Optional<Tenant> same(Tenant tenant) {
        return find(tenant.name()).filter(stored -> stored.createdMillis() == tenant.createdMillis());
    }

    private boolean isObsolete(Tenant tenant) {
        return files.wasDropped(tenant)
                || find(tenant.name())
                        .filter(known -> known.createdMillis() > tenant.createdMillis())
                        .isPresent();
    }

    void requireNoMessages(TenantName name) {
        if (files.messages().stream().anyMatch(message -> message.tenant().equals(name))) {
            throw CmqError.PARAMETERS_ERROR
                    .because("tenant", name, "an empty tenant")
                    .withKind(ErrorKind.TENANT_IN_USE);
        }
    }

    @Override
    public CompletionStage<Void> requireEmpty(Tenant tenant) {
        return run(() -> {
            if (!isObsolete(tenant)) {
                requireNoMessages(tenant.name());
            }
        });
    }

    @Override
    public CompletionStage<Void> drop(Tenant tenant) {
        return run(() -> dropNow(tenant));
    }

    private void dropNow(Tenant tenant) throws IOException {
        if (!isObsolete(tenant)) {
            same(tenant).ifPresent(known -> requireRoutedCorrectly(known.name()));
            requireNoMessages(tenant.name());
            files.drop(tenant);
        }
    }

    @Override
    public Map<TenantName, DeletionStage> deletionStages() {
        return records().stream()
                .filter(tenant -> !isForeign(tenant) && files.stageOf(tenant).isAfter(DeletionStage.NONE))
                .collect(Collectors.toMap(Tenant::name, files::stageOf));
    }

    @Override
    public CompletionStage<Void> advanceDeletion(Tenant tenant, DeletionStage stage) {
        return run(() -> {
            var known = same(tenant);
            if (known.isPresent()) {
                requireRoutedCorrectly(tenant.name());
                if (stage.isAfter(files.stageOf(tenant))) {
                    if (stage.isClosed()) {
                        requireNoMessages(tenant.name());
                    }
                    files.store(known.get(), stage);
                } else if (stage.isClosed()) {
                    requireStage(tenant, stage);
                }
            }
        });
    }

    private void requireStage(Tenant tenant, DeletionStage stage) {
        if (!files.stageOf(tenant).equals(stage)) {
            throw CmqError.PARAMETERS_ERROR.because("tenant", tenant.name(), "a new attempt");
        }
    }

    @Override
    public CompletionStage<Void> dropClosed(Tenant tenant, DeletionStage stage) {
        return run(() -> {
            if (same(tenant).isPresent()) {
                requireRoutedCorrectly(tenant.name());
                requireStage(tenant, stage);
            }
            dropNow(tenant);
        });
    }

    @Override
    public CompletionStage<Void> restoreLeftover(Tenant tenant) {
        throw new UnsupportedOperationException("no simulated deletion may leave data behind");
    }

    @Override
    public CompletionStage<Void> reserveName(Tenant tenant) {
        return run(() -> {
            requireRoutedCorrectly(TenantName.DEFAULT);
            if (find(tenant.name())
                    .map(known -> isForeign(known) && known.createdMillis() < tenant.createdMillis())
                    .orElseGet(() -> tenant.shard() != shard || !files.wasDropped(tenant))) {
                files.store(tenant.reference().onShard(0));
            }
        });
    }

    @Override
    public CompletionStage<Void> releaseName(Tenant tenant) {
        return run(() -> {
            if (!tenant.name().isDefault()
                    && find(tenant.name())
                            .filter(known -> isForeign(known) && known.createdMillis() <= tenant.createdMillis())
                            .isPresent()) {
                files.drop(tenant);
            }
        });
    }

    @Override
    public CompletionStage<Void> mergeRanges(Tenant tenant) {
        return run(() -> {
            var known = same(tenant).filter(stored -> !stored.ranges().isEmpty() && !isForeign(stored));
            if (known.isPresent()) {
                var own = known.get();
                var merged = own.ranges().merge(tenant.ranges());
                if (!merged.equals(own.ranges())
                        && merged.of(shard, own.shard()).equals(own.ranges().of(shard, own.shard()))) {
                    files.store(own.withRanges(merged));
                }
            }
        });
    }

    @Override
    public CompletionStage<Void> copyLimits(Tenant home) {
        throw new UnsupportedOperationException("limits are not simulated");
    }

    @Override
    public CompletionStage<Void> confirmCurrent() {
        return run(() -> files.store(get(TenantName.DEFAULT)));
    }

    @Override
    public CompletionStage<Void> assign(TenantName name, int owner) {
        return run(() -> files.store(get(name).onShard(owner)));
    }

    @Override
    public CompletionStage<Void> renew(TenantName name) {
        throw new UnsupportedOperationException("credentials are not simulated");
    }

    @Override
    public CompletionStage<Void> repair(Tenant tenant) {
        return run(() -> files.store(tenant));
    }

    /** No simulated shard loses its data. */
    @Override
    public CompletionStage<Boolean> restorePart(Tenant tenant) {
        return CompletableFuture.completedFuture(false);
    }
}
