/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.tenant;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.node.layout.Layout;
import io.quorummq.node.layout.ReplicatedLayout;
import io.quorummq.node.shard.LeaderBrokerLifecycle.LeaderContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps with which one leader of shard 0 creates, deletes and follows tenants. The methods block, and only one may
 * run at a time.
 *
 * <p>A creation is decided when shard 0 stores its record, and a deletion or a move when the owner changes its own. All
 * later steps can be derived from those records, so {@link #settle} finishes whatever was interrupted.
 *
 * <p>If the default tenant is on a data shard, that shard reserves a tenant's name before the creation and releases it
 * after the deletion. A reservation without a tenant is released during the next reconciliation.
 */
final class PlacementSteps {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementSteps.class);
    private static final Duration STEP_MAX = Duration.ofSeconds(10);

    private final LeaderContext leader;
    private final Tenants tenants;
    private final ReplicatedLayout layout;
    private final Credentials credentials;
    private final OwnerCommands owners;

    PlacementSteps(LeaderContext leader, ReplicatedLayout layout, Credentials credentials, OwnerCommands owners) {
        this.leader = leader;
        this.tenants = OwnerCommands.tenants(leader);
        this.layout = layout;
        this.credentials = credentials;
        this.owners = owners;
    }

    void create(Tenant tenant, OptionalInt shard) {
        var placed = tenant.onShard(shard.orElseGet(this::emptiestShard));
        await(tenants.create(defaultTenantShard() == 0 ? placed : withReservedName(placed)));
        if (settle(tenant.name()).isEmpty()) {
            throw new IllegalStateException("the owner of the new tenant " + tenant.name()
                    + " remembers the deletion of a later tenant with that name; check the clocks of the nodes");
        }
    }

    private int defaultTenantShard() {
        return tenants.get(TenantName.DEFAULT).shard();
    }

    /** Reserves the name of a new tenant on the default tenant's shard, and returns it with its creation time. */
    private Tenant withReservedName(Tenant tenant) {
        var prepared = tenants.prepare(tenant);
        try {
            settle(TenantName.DEFAULT);
            await(owners.reserveName(defaultTenantShard(), prepared));
            return prepared;
        } catch (ShardUnavailableException e) {
            throw CmqError.INTERNAL_ERROR.explained("tenant " + tenant.name()
                    + " was not created, because its name must be checked on the default tenant's shard; "
                    + e.getMessage());
        }
    }

    /** Returns the first of the shards with the fewest tenants. Shard 0 gets none after the default tenant has left it. */
    private int emptiestShard() {
        var records = tenants.ownership().records();
        return IntStream.range(
                        defaultTenantShard() == 0 ? 0 : 1, layout.current().shardCount())
                .boxed()
                .min(Comparator.comparingLong(shard -> records.stream()
                        .filter(tenant -> tenant.shard() == shard)
                        .count()))
                .orElseThrow();
    }

    void delete(TenantName name) {
        tenants.requireDeletable(name);
        var tenant = settle(name);
        if (tenant.isEmpty()) {
            return; // An interrupted deletion has just been finished.
        }
        if (tenant.get().shard() == 0) {
            deleteRecord(name);
            return;
        }
        await(owners.drop(tenant.get()));
        if (settle(name).isPresent()) {
            tenants.requireDeletable(name); // Reports the credential that was added in the meantime.
            throw new IllegalStateException("tenant " + name + " was kept, because it had a credential for a moment");
        }
    }

    /**
     * Brings shard 0's record, the owner's record and the layout of a tenant into agreement.
     *
     * @return shard 0's record, or empty if the tenant does not exist any more
     */
    Optional<Tenant> settle(TenantName name) {
        while (true) {
            var recorded = tenants.ownership().find(name);
            if (recorded.isEmpty() || recorded.get().shard() == 0) {
                changeLayout(now -> now.withoutTenant(name));
                return recorded;
            }
            var shard = recorded.get().shard();
            var owned = await(owners.adopt(recorded.get()));
            if (owned.isEmpty()) {
                finishDeletion(name);
            } else if (owned.get().shard() > shard) {
                // A tenant only ever moves to a new shard, so following its moves ends.
                follow(name, owned.get().shard());
            } else if (owned.get().shard() == shard) {
                changeLayout(now -> now.withTenant(name, shard));
                return recorded;
            } else {
                throw new IllegalStateException("shard 0 records tenant " + name + " on shard " + shard
                        + ", which records it on the older shard " + owned.get().shard());
            }
        }
    }

    private void follow(TenantName name, int shard) {
        await(tenants.ownership().assign(name, shard));
        LOG.info("Tenant {} has moved to shard {}", name, shard);
        if (shard < layout.current().shardCount()) {
            changeLayout(now -> now.withTenant(name, shard));
        }
    }

    /** Keeps a tenant that has got a credential, which would otherwise pass to the next tenant of that name. */
    private void finishDeletion(TenantName name) {
        if (credentials.anyOf(name).isPresent()) {
            LOG.warn(
                    "Tenant {} is not deleted, because a credential was added during its deletion. Its limits are reset"
                            + " to those that it was created with",
                    name);
            await(tenants.ownership().renew(name));
        } else {
            changeLayout(now -> now.withoutTenant(name));
            deleteRecord(name);
        }
    }

    private void deleteRecord(TenantName name) {
        var deleted = tenants.get(name);
        await(tenants.delete(name));
        if (defaultTenantShard() != 0) {
            try {
                await(owners.releaseName(defaultTenantShard(), deleted));
            } catch (ShardUnavailableException e) {
                LOG.warn(
                        "Failed to release the name of the deleted tenant {}: {}. Will retry in the background",
                        name,
                        e.getMessage());
            }
        }
    }

    /**
     * Adds the tenants that are missing from the layout and removes those that do not exist, without waiting for any
     * data shard. It is harmless for the layout to name an owner that has yet to adopt its tenant.
     */
    void completeLayout() {
        changeLayout(before -> {
            var after = before;
            var obsolete = new HashSet<>(before.tenants().keySet());
            for (var tenant : tenants.ownership().records()) {
                if (tenant.shard() != 0 && !obsolete.remove(tenant.name()) && tenant.shard() < before.shardCount()) {
                    after = after.withTenant(tenant.name(), tenant.shard());
                }
            }
            for (var name : obsolete) {
                after = after.withoutTenant(name);
            }
            return after;
        });
    }

    /**
     * Returns the tenants that need to be {@linkplain #settle settled}, given a data shard's records. Those may be
     * outdated, because settling asks the owner again.
     */
    List<TenantName> disagreements(int shard, List<Tenant> theirs) {
        var owned = new HashSet<Tenant>();
        theirs.forEach(tenant -> owned.add(tenant.withoutLimits()));
        return tenants.ownership().records().stream()
                .filter(tenant -> tenant.shard() == shard)
                .filter(tenant -> !owned.contains(tenant.withoutLimits())
                        || layout.current().shardOf(tenant.name()) != shard)
                .map(Tenant::name)
                .toList();
    }

    /**
     * Restores shard 0's record of a tenant that a data shard owns. A restored backup lacks it if the tenant was created
     * while the backup was being written.
     */
    void restoreIfUnrecorded(Tenant owned) {
        if (!tenants.exists(owned.name()) && await(owners.adopt(owned)).isPresent()) {
            LOG.warn(
                    "Restoring shard 0's missing record of tenant {}, which is on shard {}",
                    owned.name(),
                    owned.shard());
            await(tenants.create(owned));
            settle(owned.name());
        }
    }

    /**
     * Returns the tenants whose names a data shard has yet to reserve, given its records. A restored backup lacks a
     * reservation if the tenant was created while the backup was being written.
     */
    List<Tenant> unreserved(int shard, List<Tenant> theirs) {
        var known = theirs.stream().map(Tenant::name).collect(Collectors.toSet());
        return tenants.ownership().records().stream()
                .filter(tenant -> shard == defaultTenantShard() && !known.contains(tenant.name()))
                .toList();
    }

    void reserveName(Tenant tenant) {
        await(owners.reserveName(defaultTenantShard(), tenant));
    }

    /** Releases the names that the default tenant's shard has reserved for tenants that do not exist. */
    void releaseUnusedNames(int shard, List<Tenant> theirs) {
        var obsolete = theirs.stream()
                .filter(tenant -> tenant.shard() != shard && !tenants.exists(tenant.name()))
                .toList();
        if (shard == defaultTenantShard() && !obsolete.isEmpty()) {
            // A deposed leader would not know the tenants that its successor has created.
            await(tenants.ownership().confirmCurrent());
            obsolete.forEach(tenant -> await(owners.releaseName(shard, tenant)));
        }
    }

    private void changeLayout(UnaryOperator<Layout> change) {
        var now = layout.current();
        if (!change.apply(now).equals(now)) {
            await(layout.update(leader.files(), change));
        }
    }

    private static <T> T await(CompletionStage<T> step) {
        try {
            return step.toCompletableFuture().get(STEP_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            var cause = FutureFailure.cause(e);
            if (cause instanceof CmqException || cause instanceof ShardUnavailableException) {
                throw (RuntimeException) cause;
            }
            throw new IllegalStateException("failed to store a change of a tenant: " + cause, e);
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "a change of a tenant was not stored within " + STEP_MAX.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the node is stopping", e);
        }
    }
}
