/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.tenant;

import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TenantOwnership;
import io.quorummq.core.thread.FutureExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Changes which tenants an engine owns.
 *
 * @param control the executor on which queues and tenants are created and deleted sequentially
 */
record ArtemisTenantOwnership(ArtemisTenants tenants, TenantEngine engine, FutureExecutor control)
        implements TenantOwnership {
    @Override
    public List<Tenant> records() {
        return engine.usages().values().stream().map(TenantUsage::tenant).toList();
    }

    @Override
    public Optional<Tenant> find(TenantName name) {
        return Optional.ofNullable(engine.usages().get(name)).map(TenantUsage::tenant);
    }

    @Override
    public void requireRoutedCorrectly(TenantName name) {
        if (engine.owners().isForeign(name)) {
            throw new MisroutedException(name, engine.owners().shard());
        }
    }

    @Override
    public CompletionStage<Optional<Tenant>> adopt(Tenant tenant) {
        return control.call(() -> {
            if (isObsolete(tenant)) {
                return Optional.empty();
            }
            var known = find(tenant.name());
            if (known.isPresent() && known.get().createdMillis() == tenant.createdMillis()) {
                return known;
            }
            requireNoPredecessor(tenant);
            // A split leaves records of other shards' tenants behind, which may have been deleted since.
            tenants.removeAddresses(tenant.name());
            engine.store(tenant.onShard(engine.owners().shard()));
            var queues = new TenantDeadLetterQueues(tenants.server(), tenant.name());
            queues.configureFor(queues.match());
            queues.create();
            return find(tenant.name());
        });
    }

    /** Returns whether the tenant was dropped, or its name has since been given to another tenant. */
    private boolean isObsolete(Tenant tenant) {
        return engine.wasDropped(tenant)
                || find(tenant.name())
                        .filter(known -> known.createdMillis() > tenant.createdMillis())
                        .isPresent();
    }

    /** Keeps a new tenant from inheriting the data of an earlier one that shard 0 has no record of. */
    private void requireNoPredecessor(Tenant tenant) {
        if (find(tenant.name()).isPresent()) {
            tenants.requireEmpty(tenant.name());
        }
    }

    @Override
    public CompletionStage<Void> drop(Tenant tenant) {
        return control.call(() -> {
            if (isObsolete(tenant)) {
                return null;
            }
            var known = find(tenant.name());
            if (known.isPresent()) {
                if (known.get().createdMillis() == tenant.createdMillis()) {
                    requireRoutedCorrectly(tenant.name());
                }
                tenants.requireEmpty(tenant.name());
                tenants.removeAddresses(tenant.name());
            }
            engine.drop(tenant);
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
