/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One shard's records of which shard owns a tenant. A shard serves a name only if its own record names it as the
 * owner. Shard 0 has a record of every tenant. So has each shard of the default tenant, because that tenant owns
 * every address that does not begin with the name of another one. Two tenants that had the same name at different times are
 * told apart by {@link Tenant#createdMillis()}. No method blocks, and a stage that completes normally means that the
 * effect is durable.
 */
public interface TenantOwnership {
    /** Returns the number of this shard. */
    int shard();

    /** Returns all records, including those of the default tenant and of tenants that other shards own, and placeholders. */
    List<Tenant> records();

    Optional<Tenant> find(TenantName name);

    /** Throws {@link MisroutedException} if this shard owns no part of the tenant, or is a data shard that does not know it. */
    void requireRoutedCorrectly(TenantName name);

    /**
     * Makes this data shard the owner of a new tenant, unless it already has a record of that tenant or has dropped it.
     * The call may be repeated, and may arrive late.
     *
     * @return this shard's record, which names another shard if the tenant has moved, or empty if it was dropped
     */
    CompletionStage<Optional<Tenant>> adopt(Tenant tenant);

    /** Fails as {@link #drop} would because of this shard's queues, topics or messages, without deleting anything. */
    CompletionStage<Void> requireEmpty(Tenant tenant);

    /**
     * Deletes a tenant, or its part, from this data shard, and prevents it from being adopted again. The call may be repeated, and
     * may arrive late. Fails as {@link Tenants#delete} does, and with {@link MisroutedException} if the tenant has
     * moved.
     */
    CompletionStage<Void> drop(Tenant tenant);

    /** Returns the stages of the tenants of which this shard owns a part, without those at {@link DeletionStage#NONE}. */
    Map<TenantName, DeletionStage> deletionStages();

    /**
     * Closes or reopens this shard's part of a tenant, unless it has reached the stage already or is gone. The stage
     * survives failovers and splits. Closing fails as {@link #drop} does, and also if the part is at a later stage.
     */
    CompletionStage<Void> advanceDeletion(Tenant tenant, DeletionStage stage);

    /** Works like {@link #drop}, but fails if the tenant is no longer at the stage that has closed it. */
    CompletionStage<Void> dropClosed(Tenant tenant, DeletionStage stage);

    /**
     * Turns the part that an earlier tenant of this name has left on this shard into the given tenant, which keeps its
     * queues and messages. Has no effect without such a part.
     */
    CompletionStage<Void> restoreLeftover(Tenant tenant);

    /**
     * Takes the addresses that begin with a new tenant's name away from the default tenant on this data shard. The call
     * may be repeated, and may arrive late. Fails as {@link Tenants#create} does if such an address is in use, and with
     * {@link MisroutedException} if this shard owns no part of the default tenant.
     */
    CompletionStage<Void> reserveName(Tenant tenant);

    /**
     * Reverses {@link #reserveName} for a tenant that was deleted or never created. The call may be repeated, and may
     * arrive late. It has no effect on a tenant that this shard owns, or on a later tenant of the same name.
     */
    CompletionStage<Void> releaseName(Tenant tenant);

    /**
     * Records that other shards have split their parts of a tenant. Has no effect unless this shard owns a part of the
     * same tenant, and never changes which names are its own.
     */
    CompletionStage<Void> mergeRanges(Tenant tenant);

    /**
     * Gives a data shard the record of the default tenant or of a spread tenant that only a split would have given it,
     * if it has lost that with its data. The call may be repeated, and may arrive late.
     *
     * @return whether the record was stored, in which case the engine must be restarted
     */
    CompletionStage<Boolean> restorePart(Tenant tenant);

    /** Replaces the tenant's record if it is {@linkplain Tenant#unreadable unreadable}. The shard's next leader uses the new one. */
    CompletionStage<Void> repair(Tenant tenant);

    /** Replaces the limits in the record of a part with those in the record of the tenant's home. Has no effect on the
     * home itself, or unless this shard owns a part of the same tenant, and stores nothing if the limits are equal.
     */
    CompletionStage<Void> copyLimits(Tenant home);

    /** Completes normally only if no other leader of this shard can have changed its records before this call. */
    CompletionStage<Void> confirmCurrent();

    /** Changes the owner in a tenant's record. The tenant's queues are left as they are. */
    CompletionStage<Void> assign(TenantName name, int shard);

    /** Gives a tenant's record on shard 0 a later creation time, so that an owner that has dropped it adopts it again. */
    CompletionStage<Void> renew(TenantName name);
}
