/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** The tenants of a broker. No method blocks, and a stage that completes normally means that the effect is durable. */
public interface Tenants {
    /** The tenant of a credential, or the one that it asks to act for, which an operator alone may (else 4000/10461). */
    TenantName actingFor(String account, Optional<TenantName> asked);

    /** Whether this credential manages the whole broker. */
    boolean isOperator(String account);

    /** Counts a request, or refuses it with 4480/10460. */
    void admit(TenantName tenant, Traffic traffic);

    boolean exists(TenantName name);

    /** Refuses with 4000/10110 one that does not exist. */
    Tenant get(TenantName name);

    /** Ordered by name, the default tenant included. */
    List<Figures> figures(Predicate<TenantName> wanted);

    /** Refuses a name that is taken, or that addresses begin with. */
    CompletionStage<Void> create(Tenant tenant);

    /** Changes these limits, and leaves the others. */
    CompletionStage<Void> limit(TenantName name, Map<Quota, Long> changes);

    /** Refuses while the tenant has credentials, queues, topics or dead letters. */
    CompletionStage<Void> delete(TenantName name);

    /** What a tenant has now of all that is no rate, and how often its rates refused something since this node leads. */
    record Figures(Tenant tenant, Map<Quota, Long> used, long messages, long throttled) {}
}
