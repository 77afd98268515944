/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.core.CmqException;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.definitions.PlannedChange.ImportPhase;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plans the changes that apply a definitions file to a cluster. All changes are planned before the first one is made. */
public final class DefinitionsImport {

    private final CmqClient client;
    private final Options options;
    private final @Nullable UserAccess users;
    private final DefinitionErrors faults = new DefinitionErrors();
    private final List<PlannedChange> changes = new ArrayList<>();
    private final List<Map.Entry<String, PlannedChange>> ifUserIsNew = new ArrayList<>();

    /**
     * What the operator has asked for.
     *
     * @param tenant the tenant of a file without tenants; null for the caller's own
     * @param caller the ID of the credential in use
     * @param mayExpire whether to allow attributes that would expire existing messages
     * @param deletes whether to delete what the lists of the file lack
     * @param grantsAdmin whether the role of administrators is meant as such wherever the file has it
     * @param defaultRoles the roles of the new users for which the file names none
     * @param warnings receives a line for each part of the file that is ignored
     */
    public record Options(
            @Nullable String tenant,
            String caller,
            boolean mayExpire,
            boolean deletes,
            boolean grantsAdmin,
            List<String> defaultRoles,
            KeyImportOptions keys,
            Consumer<String> warnings) {}

    private DefinitionsImport(CmqClient client, Options options, @Nullable UserAccess users) {
        this.client = client;
        this.options = options;
        this.users = users;
    }

    /**
     * Returns the changes in the order in which they must be made. Throws {@link ConfigurationException} if the file has
     * any errors.
     *
     * @param users null to leave all users alone
     * @param random generates the keys of new users
     */
    public static List<PlannedChange> plan(
            CmqClient client, Definitions wanted, Options options, @Nullable UserRegistry users, SecureRandom random) {
        // An export of one tenant with --no-users has an empty list, which must not delete all users.
        var isNeeded = wanted.hasUsers() || (options.deletes() && wanted.isOfTenants());
        var access = users != null && isNeeded ? new UserAccess(users, random) : null;
        var plan = new DefinitionsImport(client, options, access);
        if (wanted.isOfTenants()) {
            plan.planTenants(wanted);
        } else {
            var present = DefinitionsExporter.present(client);
            var tenant =
                    access == null || options.tenant() != null ? options.tenant() : access.tenantOf(options.caller());
            plan.planObjects(new ImportPlan(plan, options.tenant(), "", wanted, present), tenant);
        }
        plan.faults.requireNone();
        plan.ifUserIsNew.stream()
                .filter(change -> access != null && access.isNew(change.getKey()))
                .forEach(change -> plan.add(change.getValue()));
        return plan.changes.stream()
                .sorted(Comparator.comparing(PlannedChange::turn))
                .toList();
    }

    private void planTenants(Definitions wanted) {
        var existing = new LinkedHashMap<String, Definition>();
        DefinitionsExporter.tenants(client).forEach(tenant -> existing.put(tenant.name(), tenant));
        var planner = new TenantImportPlanner(this);
        for (var tenant : wanted.all(DefinitionSection.TENANTS)) {
            var present = existing.remove(tenant.name());
            check(tenant, () -> {
                planner.planChanges(tenant, present);
                planObjects(planOf(tenant, wanted.of(tenant), present != null), tenant.name());
            });
        }
        existing.remove(TenantName.DEFAULT.value());
        if (options.deletes()) {
            existing.values().forEach(this::planDeletion);
        }
    }

    private void planDeletion(Definition tenant) {
        var nothing = new Definitions();
        DefinitionSection.OF_A_TENANT.forEach(nothing::open);
        var plan = planOf(tenant, nothing, true);
        if (users == null) {
            faults.add(0, tenant + " cannot be deleted with --no-users, because its users would remain");
        }
        planObjects(plan, tenant.name());
        new DeletionPlanner(plan).planEmptyTenant();
        call(ImportPhase.DELETED_TENANTS, "delete " + tenant, "DeleteTenant", tenant.parameters(List.of()));
    }

    private ImportPlan planOf(Definition tenant, Definitions wanted, boolean exists) {
        var present = exists ? DefinitionsExporter.present(client.actingFor(tenant.name())) : ofNewTenant();
        return new ImportPlan(this, tenant.name(), tenant + ": ", wanted, present);
    }

    private static Definitions ofNewTenant() {
        var objects = new Definitions();
        ImportPlan.BUILT_IN_QUEUES.forEach(
                name -> objects.put(Definition.of(DefinitionSection.QUEUES, Map.of("queueName", name))));
        return objects;
    }

    private void planObjects(ImportPlan plan, @Nullable String tenant) {
        plan.planSection(DefinitionSection.QUEUES, new QueueImportPlanner(plan, options.mayExpire())::planChanges);
        plan.planSection(DefinitionSection.TOPICS, new TopicImportPlanner(plan)::planChanges);
        plan.planSection(DefinitionSection.SUBSCRIPTIONS, new SubscriptionImportPlanner(plan)::planChanges);
        if (options.deletes()) {
            new DeletionPlanner(plan).planDeletions();
        }
        if (users != null && tenant != null) {
            var planner = new UserImportPlanner(plan, users, tenant, options);
            plan.planSection(DefinitionSection.USERS, planner::planChanges);
            if (options.deletes()) {
                planner.planDeletions();
            }
        }
    }

    CmqClient client() {
        return client;
    }

    DefinitionErrors faults() {
        return faults;
    }

    /** Plans the changes for one entry of the file, and records the error if it is invalid. */
    void check(Definition entry, Runnable planner) {
        try {
            planner.run();
        } catch (IllegalArgumentException | CmqException | CredentialException e) {
            faults.add(entry.line(), entry + ": " + e.getMessage());
        }
    }

    /** Plans a change that is needed only if this import creates the user. */
    void addIfNew(String user, PlannedChange change) {
        ifUserIsNew.add(Map.entry(user, change));
    }

    void add(PlannedChange change) {
        changes.add(change);
    }

    /** Plans a call on behalf of the caller's own tenant. */
    void call(ImportPhase turn, String text, String action, Map<String, String> parameters) {
        add(new PlannedChange(turn, text, () -> client.actingFor(null).callAndWait(action, parameters)));
    }
}
