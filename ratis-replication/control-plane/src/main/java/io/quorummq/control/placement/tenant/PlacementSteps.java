/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.tenant;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.Precondition;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Scheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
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
 * <p>Each data shard of the default tenant reserves a tenant's name before the creation and releases it after the
 * deletion. A reservation without a tenant is released during the next reconciliation.
 *
 * <p>A deletion first closes the tenant on all its shards, so that they stay empty. The home then decides it, and the
 * other shards drop their parts, at the latest during the next reconciliation. A deletion that fails reopens the home
 * first, which keeps a delayed command from deciding it after all. A part that is not empty is never dropped.
 */
final class PlacementSteps {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementSteps.class);
    private static final Duration STEP_MAX = Duration.ofSeconds(10);

    private final LeaderContext leader;
    private final Tenants tenants;
    private final ReplicatedLayout layout;
    private final Credentials credentials;
    private final OwnerCommands owners;
    private final Scheduler scheduler;

    PlacementSteps(
            LeaderContext leader,
            ReplicatedLayout layout,
            Credentials credentials,
            OwnerCommands owners,
            Scheduler scheduler) {
        this.scheduler = scheduler;
        this.leader = leader;
        this.tenants = OwnerCommands.tenants(leader);
        this.layout = layout;
        this.credentials = credentials;
        this.owners = owners;
    }

    /** Creates a tenant, or replaces the unreadable records of an existing one. */
    void create(Tenant tenant, OptionalInt shard) {
        if (tenants.exists(tenant.name()) && repair(tenant)) {
            return;
        }
        var placed = tenant.onShard(shard.orElseGet(this::emptiestShard));
        if (!tenants.exists(tenant.name())) {
            // An interrupted deletion may have left the ranges of a previous tenant.
            changeLayout(now -> now.withRanges(tenant.name(), NameRanges.NONE));
        }
        var needsReservation =
                !tenants.get(TenantName.DEFAULT).requireReadable().shards().equals(Set.of(0));
        await(tenants.create(needsReservation ? withReservedName(placed) : placed));
        if (settleNew(tenant.name()).isEmpty()) {
            throw new IllegalStateException("the owner of the new tenant " + tenant.name()
                    + " remembers the deletion of a later tenant with that name; check the clocks of the nodes");
        }
    }

    /** Takes back the creation of a tenant whose shard has a leftover part of the same name. */
    private Optional<Tenant> settleNew(TenantName name) {
        try {
            return settle(name);
        } catch (CmqException rejection) {
            if (!isBlockedByLeftover(rejection)) {
                throw rejection;
            }
            var shard = tenants.get(name).shard();
            deleteRecord(name, Precondition.NONE);
            changeLayout(now -> now.withoutTenant(name));
            throw CmqError.PARAMETERS_ERROR
                    .because(
                            "tenant",
                            name,
                            "a different name, because shard " + shard
                                    + " still has data of a deleted tenant with this name; run 'quorummq tenant delete "
                                    + name + "'")
                    .withKind(ErrorKind.TENANT_IN_USE);
        }
    }

    /** Returns whether a shard has rejected the adoption of a tenant because of the data of an earlier one. */
    private boolean isBlockedByLeftover(CmqException rejection) {
        return rejection.details().kind() == ErrorKind.TENANT_IN_USE;
    }

    /** Rebuilds a tenant's unreadable records from the layout and its other records, and returns whether it had any. */
    private boolean repair(Tenant requested) {
        var name = requested.name();
        var now = layout.current();
        var placed = requested.onShard(now.shardOf(name)).withRanges(now.rangesOf(name));
        var known = recordsByShard(name);
        if (known.values().stream().noneMatch(Tenant::isUnreadable)) {
            return false;
        }
        if (!layout.current().equals(now)
                || now.runningSplit()
                        .filter(split -> split.tenant().equals(name))
                        .isPresent()) {
            throw CmqError.INTERNAL_ERROR
                    .explained(
                            "tenant " + name
                                    + " was not repaired, because its shards may be changing: try again when the split has ended")
                    .withKind(ErrorKind.UNAVAILABLE);
        }
        // A shard that owns no part may still have the record of a deleted tenant of this name.
        long createdMillis = known.entrySet().stream()
                .filter(entry -> entry.getKey() == 0 || placed.shards().contains(entry.getKey()))
                .map(Map.Entry::getValue)
                .filter(record -> !record.isUnreadable())
                .map(Tenant::createdMillis)
                .findFirst()
                .orElseGet(() -> tenants.prepare(requested).createdMillis());
        var rebuilt = placed.createdAt(createdMillis);
        known.forEach((shard, record) -> {
            if (record.isUnreadable()) {
                var own = rebuilt.shards().contains(shard)
                        ? rebuilt
                        : rebuilt.reference().with(rebuilt.limits());
                CompletionStage<?> stored = shard == 0 ? tenants.ownership().repair(own) : owners.repair(shard, own);
                await(stored);
            }
        });
        return true;
    }

    /** Skips the unavailable shards if the record of shard 0 is readable, because no other is needed then. */
    private Map<Integer, Tenant> recordsByShard(TenantName name) {
        var own = tenants.get(name);
        var known = dataShardRecords(name, !own.isUnreadable());
        known.put(0, own);
        return known;
    }

    private Map<Integer, Tenant> dataShardRecords(TenantName name, boolean skipsUnavailable) {
        var known = new TreeMap<Integer, Tenant>();
        var listings = IntStream.range(1, layout.current().shardCount())
                .mapToObj(owners::records)
                .map(listing -> skipsUnavailable ? listing.exceptionally(unavailable -> List.of()) : listing)
                .toList();
        for (var shard = 1; shard <= listings.size(); shard++) {
            for (var record : await(listings.get(shard - 1))) {
                if (record.name().equals(name)) {
                    known.put(shard, record);
                }
            }
        }
        return known;
    }

    private int defaultTenantShard() {
        var recorded = tenants.get(TenantName.DEFAULT);
        return recorded.isUnreadable() ? layout.current().shardOf(TenantName.DEFAULT) : recorded.shard();
    }

    /** Reserves the name of a new tenant on the default tenant's shards, and returns it with its creation time. */
    private Tenant withReservedName(Tenant tenant) {
        var prepared = tenants.prepare(tenant);
        try {
            settle(TenantName.DEFAULT);
            forEachDataShard(tenants.get(TenantName.DEFAULT), shard -> await(owners.reserveName(shard, prepared)));
            return prepared;
        } catch (ShardUnavailableException e) {
            throw CmqError.INTERNAL_ERROR
                    .explained("tenant " + tenant.name()
                            + " was not created, because its name must be checked on the default tenant's shard; "
                            + e.getMessage())
                    .withKind(ErrorKind.UNAVAILABLE);
        }
    }

    /**
     * Runs a step for each data shard that owns a part of the tenant. A shard's record is read after its step, so a shard
     * that is split off in the meantime is either found or has inherited the step's effect.
     */
    private void forEachDataShard(Tenant tenant, IntConsumer step) {
        var found = new TreeSet<>(tenant.shards());
        for (var shard = found.higher(0); shard != null; shard = found.higher(shard)) {
            step.accept(shard);
            await(owners.records(shard)).stream()
                    .filter(record -> record.name().equals(tenant.name()))
                    .forEach(record -> found.addAll(record.requireReadable().shards()));
        }
    }

    /** Returns the first of the shards with the fewest tenants. Shard 0 gets none after the default tenant has left it. */
    private int emptiestShard() {
        var records = tenants.ownership().records();
        var now = layout.current();
        return IntStream.range(defaultTenantShard() == 0 ? 0 : 1, now.shardCount())
                .boxed()
                .min(Comparator.comparingLong(shard -> records.stream()
                        .filter(tenant -> now.rangesOf(tenant.name())
                                .shards(tenant.shard())
                                .contains(shard))
                        .count()))
                .orElseThrow();
    }

    void delete(TenantName name, Precondition precondition) {
        if (!tenants.exists(name)) {
            restoreLeftover(name);
        }
        tenants.requireDeletable(name);
        var tenant = settleOrRestoreLeftover(name);
        if (tenant.isEmpty()) {
            return; // An interrupted deletion has just been finished.
        }
        var deleted = tenant.get();
        var parts = new TreeSet<Integer>();
        forEachDataShard(deleted, shard -> {
            await(owners.requireEmpty(shard, deleted));
            parts.add(shard);
        });
        if (!parts.isEmpty()) {
            closeAndDecide(deleted, parts, precondition);
        } else if (deleted.shard() == 0) {
            deleteRecord(name, precondition);
        } else {
            await(owners.drop(deleted.shard(), deleted));
        }
        if (settle(name).isPresent()) {
            tenants.requireDeletable(name); // Reports the credential that was added in the meantime.
            throw new IllegalStateException("tenant " + name + " was kept, because it had a credential for a moment");
        }
        parts.tailSet(deleted.shard(), false).forEach(shard -> cleanUp(name, shard, owners.drop(shard, deleted)));
    }

    /**
     * Closes all shards of the tenant, and deletes it on its home. After any failure other than a rejection, the
     * reconciliation reopens them.
     *
     * @param parts the tenant's data shards, to which this adds those that are split off in the meantime
     */
    private void closeAndDecide(Tenant tenant, Set<Integer> parts, Precondition precondition) {
        var stage = parts.stream()
                .map(shard -> await(owners.deletionStages(shard)))
                .map(stages -> stages.getOrDefault(tenant.name(), DeletionStage.NONE))
                .reduce(ownStageOf(tenant.name()), (one, other) -> one.isAfter(other) ? one : other)
                .nextAttempt();
        try {
            if (tenant.shard() == 0) {
                advanceDeletion(0, tenant, stage);
            }
            forEachDataShard(tenant, shard -> {
                parts.add(shard);
                advanceDeletion(shard, tenant, stage);
            });
            if (tenant.shard() == 0) {
                deleteRecord(tenant.name(), precondition);
            } else {
                if (!precondition.equals(Precondition.NONE)) {
                    // A closed home accepts no changes, and drops the tenant only if it has not been reopened.
                    precondition.check(await(owners.records(tenant.shard())).stream()
                            .filter(record -> record.name().equals(tenant.name()))
                            .findAny()
                            .map(Tenant::revision));
                }
                await(owners.dropClosed(tenant.shard(), tenant, stage));
            }
        } catch (CmqException rejection) {
            reopen(tenant, stage, parts);
            throw rejection;
        }
    }

    private DeletionStage ownStageOf(TenantName name) {
        return tenants.ownership().deletionStages().getOrDefault(name, DeletionStage.NONE);
    }

    private void advanceDeletion(int shard, Tenant tenant, DeletionStage stage) {
        CompletionStage<?> stored = shard == 0
                ? tenants.ownership().advanceDeletion(tenant, stage)
                : owners.advanceDeletion(shard, tenant, stage);
        await(stored);
    }

    /** Reopens a shard's part of a tenant if an interrupted deletion has left it closed. */
    void reopenIfClosed(int shard, Tenant theirs, Map<TenantName, DeletionStage> stages) {
        var stage = stages.getOrDefault(theirs.name(), DeletionStage.NONE);
        if (stage.isClosed()) {
            reopen(theirs, stage, Set.of(shard));
        }
    }

    void reopenOwnParts() {
        var stages = tenants.ownership().deletionStages();
        records().forEach(tenant -> reopenIfClosed(0, tenant, stages));
    }

    /** Ends an attempt on the home, and then on the given shards unless the home had already deleted the tenant. */
    private void reopen(Tenant tenant, DeletionStage closed, Set<Integer> parts) {
        settleSame(tenant).ifPresent(recorded -> advanceDeletion(recorded.shard(), tenant, closed.reopened()));
        if (settleSame(tenant).isPresent()) {
            parts.forEach(shard -> advanceDeletion(shard, tenant, closed.reopened()));
        }
    }

    private Optional<Tenant> settleSame(Tenant tenant) {
        return settle(tenant.name()).filter(recorded -> recorded.createdMillis() == tenant.createdMillis());
    }

    /** Replaces a tenant that a leftover part has always kept from being used with that part. */
    private Optional<Tenant> settleOrRestoreLeftover(TenantName name) {
        try {
            return settle(name);
        } catch (CmqException rejection) {
            if (!isBlockedByLeftover(rejection)) {
                throw rejection;
            }
            var unusable = tenants.get(name);
            restoreLeftover(unusable.shard(), unusable);
            return settle(name);
        }
    }

    /** Restores the first part of a deleted tenant that is not empty. A tenant that still has its home is not deleted. */
    private void restoreLeftover(TenantName name) {
        var known = dataShardRecords(name, true);
        known.values().removeIf(Tenant::isUnreadable);
        if (known.entrySet().stream().anyMatch(entry -> entry.getValue().shard() == entry.getKey())) {
            return;
        }
        for (var entry : known.entrySet()) {
            if (entry.getValue().shards().contains(entry.getKey())) {
                try {
                    await(owners.requireEmpty(entry.getKey(), entry.getValue()));
                } catch (CmqException notEmpty) {
                    restoreLeftover(entry.getKey(), entry.getValue());
                    return;
                }
            }
        }
    }

    /** Makes a leftover part a tenant of its own, which takes the place of the given one, so that it can be emptied. */
    private void restoreLeftover(int shard, Tenant replaced) {
        var restored = new Tenant(replaced.name(), Map.of(), replaced.createdMillis() + 1, shard);
        await(owners.restoreLeftover(shard, restored));
        LOG.warn("Restored tenant {} from the data that its deletion has left on shard {}", restored.name(), shard);
        settle(restored.name());
        restoreIfUnrecorded(restored);
    }

    /** Waits for a step that follows a deletion. The reconciliation repeats it if it fails. */
    private void cleanUp(TenantName deleted, int shard, CompletionStage<?> step) {
        try {
            await(step);
        } catch (ShardUnavailableException | CmqException e) {
            LOG.warn(
                    "Failed to remove the deleted tenant {} from shard {}: {}. Will retry in the background",
                    deleted,
                    shard,
                    e.getMessage());
        }
    }

    /**
     * Brings shard 0's record, the owner's record and the layout of a tenant into agreement.
     *
     * @return shard 0's record, or empty if the tenant does not exist any more
     */
    Optional<Tenant> settle(TenantName name) {
        while (true) {
            var recorded = tenants.ownership().find(name).map(Tenant::requireReadable);
            if (recorded.isEmpty() || recorded.get().shard() == 0) {
                changeLayout(now -> recorded.isEmpty() ? now.withoutTenant(name) : now.withTenant(name, 0));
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
        if (!credentials.allOf(name).isEmpty()) {
            LOG.warn(
                    "Tenant {} is not deleted, because a credential was added during its deletion. Its limits are reset"
                            + " to those that it was created with",
                    name);
            changeLayout(now -> now.withRanges(name, NameRanges.NONE));
            await(tenants.ownership().renew(name));
        } else {
            changeLayout(now -> now.withoutTenant(name));
            deleteRecord(name, Precondition.NONE);
        }
    }

    private void deleteRecord(TenantName name, Precondition precondition) {
        var deleted = tenants.get(name);
        await(tenants.delete(name, precondition));
        for (var shard : layout.current().rangesOf(TenantName.DEFAULT).shards(defaultTenantShard())) {
            if (shard != 0) {
                cleanUp(name, shard, owners.releaseName(shard, deleted));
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
                if (tenant.isUnreadable()) {
                    obsolete.remove(tenant.name());
                } else if (tenant.shard() != 0
                        && !obsolete.remove(tenant.name())
                        && tenant.shard() < before.shardCount()) {
                    after = after.withTenant(tenant.name(), tenant.shard());
                }
            }
            for (var name : obsolete) {
                after = after.withTenant(name, 0);
            }
            for (var name : before.ranges().keySet()) {
                if (!tenants.exists(name)) {
                    after = after.withoutTenant(name);
                }
            }
            return after;
        });
    }

    /**
     * Gives a data shard that has started empty the records that a split had given it. The other tenants are adopted as
     * new ones are.
     */
    void restoreLostParts(int shard, List<Tenant> theirs) {
        var known = theirs.stream().collect(Collectors.toMap(Tenant::name, record -> record));
        for (var recorded : records()) {
            var tenant = recorded.withRanges(layout.current().rangesOf(recorded.name()));
            var record = known.get(tenant.name());
            if ((tenant.name().isDefault() || !tenant.ranges().isEmpty())
                    && tenant.shards().contains(shard)
                    && (record == null || (!record.isUnreadable() && tenant.isLostIn(record, shard)))) {
                await(owners.restorePart(shard, tenant));
            }
        }
    }

    /** Returns the tenants that need to be {@linkplain #settle settled}, given a data shard's records. Those may be
     * outdated, because settling asks the owner again.
     */
    List<TenantName> disagreements(int shard, List<Tenant> theirs) {
        var owned = new HashSet<Tenant>();
        theirs.forEach(tenant -> owned.add(tenant.reference()));
        return records().stream()
                .filter(tenant -> tenant.shard() == shard)
                .filter(tenant ->
                        !owned.contains(tenant.reference()) || layout.current().shardOf(tenant.name()) != shard)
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
        return records().stream()
                .filter(tenant -> !known.contains(tenant.name()) && hasDefaultTenant(shard))
                .toList();
    }

    private boolean hasDefaultTenant(int shard) {
        return layout.current()
                .rangesOf(TenantName.DEFAULT)
                .shards(defaultTenantShard())
                .contains(shard);
    }

    void reserveName(int shard, Tenant tenant) {
        await(owners.reserveName(shard, tenant));
    }

    /**
     * Brings a shard's record of a tenant with ranges up to date: tells it about the splits of the tenant's other
     * shards, or drops its part if the tenant has been deleted.
     */
    void updatePart(int shard, Tenant theirs) {
        if (theirs.ranges().isEmpty() || !theirs.shards().contains(shard)) {
            return;
        }
        var ownership = tenants.ownership();
        var exists = ownership
                .find(theirs.name())
                .map(Tenant::requireReadable)
                .filter(recorded -> recorded.createdMillis() == theirs.createdMillis())
                .isPresent();
        var merged = theirs.withRanges(theirs.ranges().merge(layout.current().rangesOf(theirs.name())));
        if (!exists && shard != theirs.shard()) {
            await(ownership.confirmCurrent()); // A deposed leader would not know the newest tenants.
            await(owners.drop(shard, theirs));
        } else if (exists && !merged.equals(theirs)) {
            if (shard == 0) {
                await(ownership.mergeRanges(merged));
            } else {
                await(owners.mergeRanges(shard, merged));
            }
        }
    }

    /** Returns shard 0's own readable records. */
    List<Tenant> records() {
        return tenants.ownership().records().stream()
                .filter(tenant -> !tenant.isUnreadable())
                .toList();
    }

    /** Releases the names that a shard of the default tenant has reserved for tenants that do not exist. */
    void releaseUnusedNames(int shard, List<Tenant> theirs) {
        var obsolete = theirs.stream()
                .filter(tenant -> tenant.shard() != shard && !tenants.exists(tenant.name()))
                .toList();
        if (hasDefaultTenant(shard) && !obsolete.isEmpty()) {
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

    private <T> T await(CompletionStage<T> step) {
        try {
            return scheduler.await(step.toCompletableFuture(), STEP_MAX);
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
