/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TenantOwnership;
import io.quorummq.core.thread.FutureExecutor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Changes which tenants an engine owns.
 *
 * @param control the executor on which queues and tenants are created and deleted sequentially
 */
record ArtemisTenantOwnership(ArtemisTenants tenants, TenantEngine engine, FutureExecutor control)
        implements TenantOwnership {
    @Override
    public int shard() {
        return engine.owners().shard();
    }

    @Override
    public List<Tenant> records() {
        return engine.usages().values().stream().map(TenantUsage::tenant).toList();
    }

    @Override
    public Optional<Tenant> find(TenantName name) {
        return engine.find(name);
    }

    @Override
    public void requireRoutedCorrectly(TenantName name) {
        if (engine.owners().isForeign(name)) {
            engine.requireReadable(name);
            throw new MisroutedException(name, shard());
        }
    }

    @Override
    public CompletionStage<Optional<Tenant>> adopt(Tenant tenant) {
        return control.call(() -> {
            if (isObsolete(tenant)) {
                return Optional.empty();
            }
            var known = find(tenant.name());
            // Only a split changes the owner of the default tenant.
            if (tenant.name().isDefault()
                    || known.filter(stored -> stored.createdMillis() == tenant.createdMillis())
                            .filter(stored -> !isReservation(stored))
                            .isPresent()) {
                return known;
            }
            ArtemisTenants.Change replace = () -> {
                // A split leaves records of other shards' tenants behind, which may have been deleted since.
                tenants.removeAddresses(tenant.name());
                store(tenant.onShard(shard()));
            };
            if (known.isPresent()) {
                // The new tenant must not inherit the data of an earlier one that shard 0 has no record of.
                tenants.whileEmpty(tenant.name(), replace);
            } else {
                replace.run();
            }
            open(tenant.name());
            return find(tenant.name());
        });
    }

    private void open(TenantName name) throws Exception {
        engine.applyStage(name);
        var queues = new TenantDeadLetterQueues(tenants.server(), name);
        queues.configureFor(queues.match());
        queues.create(engine.owners());
    }

    /** A tenant only ever moves to a new shard, so a record that names an older one does not report a move. */
    private boolean isReservation(Tenant stored) {
        return isForeign(stored) && stored.shard() < shard();
    }

    /** Stores a record, unless its tenant would take over addresses that the default tenant uses on this shard. */
    private void store(Tenant tenant) throws Exception {
        if (find(tenant.name()).isEmpty()) {
            engine.loadAllQueues();
        }
        // Artemis creates queues under this lock.
        synchronized (tenants.server().getPostOffice()) {
            if (find(tenant.name()).isEmpty() && !engine.owners().isForeign(TenantName.DEFAULT)) {
                tenants.requireNoConflict(tenant.name());
            }
            engine.store(tenant);
        }
    }

    /** Returns whether the tenant was dropped, or its name has since been given to another tenant. */
    private boolean isObsolete(Tenant tenant) {
        engine.requireReadable(tenant.name());
        return engine.wasDropped(tenant)
                || find(tenant.name())
                        .filter(known -> known.createdMillis() > tenant.createdMillis())
                        .isPresent();
    }

    @Override
    public CompletionStage<Void> requireEmpty(Tenant tenant) {
        return control.call(() -> {
            if (!isObsolete(tenant) && find(tenant.name()).isPresent()) {
                tenants.requireEmpty(tenant.name());
            }
            return null;
        });
    }

    @Override
    public CompletionStage<Void> drop(Tenant tenant) {
        return control.call(() -> {
            dropNow(tenant);
            return null;
        });
    }

    private void dropNow(Tenant tenant) throws Exception {
        if (isObsolete(tenant)) {
            return;
        }
        if (isCurrent(tenant)) {
            requireRoutedCorrectly(tenant.name());
        }
        if (find(tenant.name()).isEmpty()) {
            engine.drop(tenant);
            return;
        }
        tenants.whileEmpty(tenant.name(), () -> {
            tenants.removeAddresses(tenant.name());
            engine.drop(tenant);
        });
    }

    private boolean isCurrent(Tenant tenant) {
        engine.requireReadable(tenant.name());
        return find(tenant.name())
                .filter(known -> known.createdMillis() == tenant.createdMillis())
                .isPresent();
    }

    @Override
    public Map<TenantName, DeletionStage> deletionStages() {
        return engine.usages().keySet().stream()
                .map(name -> Map.entry(name, engine.stageOf(name)))
                .filter(entry -> entry.getValue().isAfter(DeletionStage.NONE))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    @Override
    public CompletionStage<Void> advanceDeletion(Tenant tenant, DeletionStage stage) {
        return control.call(() -> {
            var name = tenant.name();
            if (!isCurrent(tenant)) {
                return null;
            }
            requireRoutedCorrectly(name);
            if (stage.isAfter(engine.stageOf(name))) {
                if (stage.isClosed()) {
                    tenants.whileEmpty(name, () -> engine.storeStage(name, stage));
                } else {
                    engine.storeStage(name, stage);
                    open(name);
                }
            } else if (stage.isClosed()) {
                requireStage(name, stage);
            }
            return null;
        });
    }

    private void requireStage(TenantName name, DeletionStage stage) {
        if (!engine.stageOf(name).equals(stage)) {
            throw CmqError.PARAMETERS_ERROR
                    .because("tenant", name, "a new attempt, because a failover has canceled this deletion")
                    .withKind(ErrorKind.TENANT_IN_USE);
        }
    }

    @Override
    public CompletionStage<Void> dropClosed(Tenant tenant, DeletionStage stage) {
        return control.call(() -> {
            if (isCurrent(tenant)) {
                requireRoutedCorrectly(tenant.name());
                requireStage(tenant.name(), stage);
            }
            dropNow(tenant);
            return null;
        });
    }

    @Override
    public CompletionStage<Void> restoreLeftover(Tenant tenant) {
        return control.call(() -> {
            var isLeftover = !isObsolete(tenant)
                    && find(tenant.name())
                            .filter(known -> known.createdMillis() < tenant.createdMillis() && !isForeign(known))
                            .isPresent();
            if (isLeftover) {
                engine.store(tenant);
                open(tenant.name());
            }
            return null;
        });
    }

    @Override
    public CompletionStage<Void> reserveName(Tenant tenant) {
        return control.call(() -> {
            requireRoutedCorrectly(TenantName.DEFAULT);
            var isNeeded = find(tenant.name())
                    .map(known -> isForeign(known) && known.createdMillis() < tenant.createdMillis())
                    // The reservation must not replace the tombstone that keeps this shard from adopting the tenant.
                    .orElseGet(() -> tenant.shard() != shard() || !engine.wasDropped(tenant));
            if (isNeeded) {
                store(tenant.reference().onShard(0));
            }
            return null;
        });
    }

    private boolean isForeign(Tenant stored) {
        return !stored.shards().contains(shard());
    }

    @Override
    public CompletionStage<Void> releaseName(Tenant tenant) {
        return control.call(() -> {
            var isReserved = find(tenant.name())
                    .filter(known -> isForeign(known) && known.createdMillis() <= tenant.createdMillis())
                    .isPresent();
            if (isReserved && !tenant.name().isDefault()) {
                tenants.removeAddresses(tenant.name());
                engine.drop(tenant);
            }
            return null;
        });
    }

    @Override
    public CompletionStage<Void> mergeRanges(Tenant tenant) {
        return changePart(tenant, known -> {
            var merged = known.ranges().merge(tenant.ranges());
            return merged.of(shard(), known.shard()).equals(known.ranges().of(shard(), known.shard()))
                    ? known.withRanges(merged)
                    : known;
        });
    }

    @Override
    public CompletionStage<Boolean> restorePart(Tenant tenant) {
        return control.call(() -> {
            var isLost = !isObsolete(tenant)
                    && find(tenant.name())
                            .map(known ->
                                    known.createdMillis() == tenant.createdMillis() && tenant.isLostIn(known, shard()))
                            .orElse(true);
            if (isLost) {
                store(tenant);
            }
            return isLost;
        });
    }

    @Override
    public CompletionStage<Void> repair(Tenant tenant) {
        return control.call(() -> {
            engine.repair(tenant);
            return null;
        });
    }

    @Override
    public CompletionStage<Void> copyLimits(Tenant home) {
        return changePart(
                home,
                known ->
                        known.shard() == shard() ? known : known.withoutLimits().with(home.limits()));
    }

    private CompletionStage<Void> changePart(Tenant tenant, UnaryOperator<Tenant> change) {
        return control.call(() -> {
            var known = find(tenant.name()).filter(stored -> stored.createdMillis() == tenant.createdMillis());
            if (known.isPresent() && engine.owners().hasRanges(tenant.name())) {
                var changed = change.apply(known.get());
                if (!changed.equals(known.get())) {
                    engine.store(changed);
                }
            }
            return null;
        });
    }

    /** Stores a record again without changing it, which a deposed leader cannot do. */
    @Override
    public CompletionStage<Void> confirmCurrent() {
        return control.call(() -> {
            engine.store(engine.of(TenantName.DEFAULT).tenant());
            return null;
        });
    }

    @Override
    public CompletionStage<Void> assign(TenantName name, int shard) {
        return control.call(() -> {
            engine.assign(name, shard);
            return null;
        });
    }

    @Override
    public CompletionStage<Void> renew(TenantName name) {
        return control.call(() -> {
            var tenant = engine.of(name).tenant();
            engine.store(tenant.createdAt(Math.max(tenants.clock().millis(), tenant.createdMillis() + 1)));
            return null;
        });
    }
}
