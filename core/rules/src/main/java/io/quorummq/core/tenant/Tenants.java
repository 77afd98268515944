/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.Precondition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Manages the tenants of a broker. No method blocks, and a stage that completes normally means that the effect is
 * durable.
 */
public interface Tenants {
    /**
     * Returns the credential's own tenant, or the tenant that it asks to act for. Only one that {@link #seesAllTenants}
     * may act for another tenant; other callers fail with 4000/10461. The tenant may live on another shard.
     */
    TenantName actingFor(String account, Optional<TenantName> asked);

    /** Returns whether the credential may manage the whole broker. */
    boolean isOperator(String account);

    /** Returns whether the credential may see every tenant, as an operator or as a viewer of the default tenant. */
    boolean seesAllTenants(String account);

    /** Counts a request against the tenant's rate limit, or rejects it with 4480/10460. */
    void admit(TenantName tenant, TrafficClass traffic);

    /** Returns whether this shard has a record of the tenant. Shard 0 has a record of every tenant. */
    boolean exists(TenantName name);

    /** Returns the tenant, or fails with 4000/10110 if it does not exist. */
    Tenant get(TenantName name);

    /** Returns the statistics of the matching tenants of which this shard owns a part, ordered by name. */
    List<TenantStatistics> statistics(Predicate<TenantName> wanted);

    /** Fails as {@link #create} would, without creating anything. Returns the tenant with its creation time. */
    Tenant prepare(Tenant tenant);

    /**
     * Creates a tenant on shard 0. Fails if the name is taken or is the first word of an existing address. If another
     * shard is to own the tenant, only the record is stored. A creation time of 0 stands for now. An unreadable record
     * is replaced, as by {@link TenantOwnership#repair}.
     */
    CompletionStage<Void> create(Tenant tenant);

    /**
     * Replaces the tenant's limits or its permission to spread with those of the function's result, and completes with
     * that. No other change can happen in between. Fails with {@link MisroutedException} except on the tenant's home.
     */
    CompletionStage<Tenant> change(TenantName name, UnaryOperator<Tenant> change);

    /** Deletes a tenant. Fails while it has credentials, queues, topics or dead letters. */
    CompletionStage<Void> delete(TenantName name, Precondition precondition);

    /** Fails as {@link #delete} would, without deleting anything. */
    void requireDeletable(TenantName name);

    TenantOwnership ownership();

    /** Returns this shard's record of which logins consume which names. */
    ConsumerLogins consumerLogins();

    /** Returns this shard's side of the limits of tenants that have names on several shards. */
    SharedLimits sharedLimits();

    /**
     * A tenant's current usage of every quota except the rates, and how many requests its rate limits have rejected
     * since this node became the leader.
     */
    record TenantStatistics(Tenant tenant, Map<Quota, Long> used, long messages, long throttled) {}
}
