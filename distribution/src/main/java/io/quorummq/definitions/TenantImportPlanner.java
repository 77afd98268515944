/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.core.tenant.Quota;
import io.quorummq.definitions.PlannedChange.ImportPhase;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.tenant.TenantParams;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates a tenant in a definitions file and plans the changes that create it or set its limits. */
record TenantImportPlanner(DefinitionsImport plan) {

    /** The limits of a new tenant. */
    static final Map<String, Object> NO_LIMITS =
            Stream.of(Quota.values()).collect(Collectors.toUnmodifiableMap(Quota::parameter, quota -> Definition.NONE));

    /**
     * Plans the changes for the tenant itself.
     *
     * @param present null if the tenant does not exist yet
     */
    void planChanges(Definition tenant, @Nullable Definition present) {
        var params = new RequestParams(tenant.parameters());
        TenantParams.name(params);
        TenantParams.limits(params);
        var named = tenant.parameters(List.of());
        if (present == null) {
            plan.call(ImportPhase.TENANTS, "create " + tenant, "CreateTenant", named);
        }
        var before = present == null
                ? Definition.of(DefinitionSection.TENANTS, named).withDefaults(NO_LIMITS)
                : present;
        var changed = tenant.differences(before.withDefaults(Map.of("spread", false)));
        if (!changed.isEmpty()) {
            plan.call(
                    ImportPhase.TENANTS,
                    "set " + tenant + " " + tenant.show(changed),
                    "SetTenantAttributes",
                    tenant.parameters(changed));
        }
    }
}
