/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.core.CmqException;
import io.quorummq.core.credential.CredentialException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Plans the changes that apply a definitions file to a cluster. All changes are planned before the first one is
 * applied, and objects that the file does not mention are never deleted.
 */
public final class ImportPlan {
    private final CmqClient client;
    private final Definitions wanted;
    private final Definitions present;
    private final Definitions after;
    private final DefinitionErrors faults = new DefinitionErrors();
    private final List<PlannedChange> changes = new ArrayList<>();

    private ImportPlan(CmqClient client, Definitions wanted) {
        this.client = client;
        this.wanted = wanted;
        this.present = DefinitionsExporter.of(client, List.of(), false);
        this.after = wanted.mergedOver(present);
    }

    /**
     * Plans the changes for everything except users.
     *
     * @param mayCostMessages whether to allow attributes that would expire existing messages
     */
    public static ImportPlan of(CmqClient client, Definitions wanted, boolean mayCostMessages) {
        var plan = new ImportPlan(client, wanted);
        plan.planSection(DefinitionSection.QUEUES, new QueueImportPlanner(plan, client, mayCostMessages)::planChanges);
        plan.planSection(DefinitionSection.TOPICS, new TopicImportPlanner(plan)::planChanges);
        plan.planSection(DefinitionSection.SUBSCRIPTIONS, new SubscriptionImportPlanner(plan)::planChanges);
        return plan;
    }

    /**
     * Adds the changes for users to the plan.
     *
     * @param hasPermissions whether {@code broker.xml} has {@code <security-settings>}; evaluated only if needed
     */
    public void addUsers(UserRegistry users, BooleanSupplier hasPermissions, SecureRandom random) {
        planSection(DefinitionSection.USERS, new UserImportPlanner(this, users, hasPermissions, random)::planChanges);
    }

    /**
     * Returns the changes in the order in which they must be applied. Throws
     * {@link io.quorummq.core.ConfigurationException} if the file has any errors.
     */
    public List<PlannedChange> changes() {
        faults.requireNone();
        return changes.stream()
                .sorted(Comparator.comparing(PlannedChange::turn))
                .toList();
    }

    private void planSection(DefinitionSection section, Consumer<Definition> decide) {
        for (var one : wanted.all(section)) {
            try {
                decide.accept(one);
            } catch (IllegalArgumentException | CmqException | CredentialException e) {
                faults.add(one.line(), one + ": " + e.getMessage());
            }
        }
    }

    Optional<Definition> findExisting(Definition named) {
        return present.find(named.section(), named.name());
    }

    Collection<Definition> afterImport(DefinitionSection section) {
        return after.all(section);
    }

    /**
     * Returns a definition as it will be after the import. Fails if it exists neither in the cluster nor in the file.
     */
    Definition afterImport(DefinitionSection section, String name) {
        return after.find(section, name)
                .orElseThrow(() -> new IllegalArgumentException(
                        section.noun() + " " + name + " exists neither in the file nor in the cluster"));
    }

    void add(ImportPhase turn, String text, Runnable make) {
        changes.add(new PlannedChange(turn, text, make));
    }

    void call(ImportPhase turn, String text, String action, Map<String, String> parameters) {
        add(turn, text, () -> client.callAndWait(action, parameters));
    }

    /** A planned change and its description for the user. */
    public record PlannedChange(ImportPhase turn, String text, Runnable make) {}

    /**
     * The phases of an import. Each depends on the objects created by the earlier ones. Permissions are changed last,
     * because they may be the caller's own.
     */
    public enum ImportPhase {
        TOPICS_OF_CMQ,
        TOPICS,
        QUEUES,
        ATTRIBUTES,
        DEAD_LETTER_POLICIES,
        SUBSCRIPTIONS,
        NEW_USERS,
        RIGHTS
    }
}
