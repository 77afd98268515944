/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.definitions.PlannedChange.ImportPhase;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of an import that concerns one tenant: what the file wants there, what exists, and what has to change. */
final class ImportPlan {

    /** The queues that every tenant has from its creation. */
    static final List<String> BUILT_IN_QUEUES = List.of("DLQ", "ExpiryQueue");

    private final DefinitionsImport whole;
    private final @Nullable String tenant;
    private final String prefix;
    private final Definitions wanted;
    private final Definitions present;
    private final Definitions after;

    /**
     * Creates an empty plan.
     *
     * @param tenant null for the caller's own
     * @param prefix names the tenant in the description of each change
     */
    ImportPlan(
            DefinitionsImport whole, @Nullable String tenant, String prefix, Definitions wanted, Definitions present) {
        this.whole = whole;
        this.tenant = tenant;
        this.prefix = prefix;
        this.wanted = wanted;
        this.present = present;
        this.after = wanted.mergedOver(present);
    }

    Definitions wanted() {
        return wanted;
    }

    Definitions present() {
        return present;
    }

    /** Returns the client, which then acts for this tenant. */
    CmqClient client() {
        return whole.client().actingFor(tenant);
    }

    void planSection(DefinitionSection section, Consumer<Definition> planner) {
        wanted.all(section).forEach(one -> whole.check(one, () -> planner.accept(one)));
    }

    /** Reports an error about an object, which the file may lack. */
    void reject(Definition object, String fault) {
        var line = wanted.find(object.section(), object.name()).map(Definition::line);
        whole.faults().add(line.orElse(0), prefix + object + ": " + fault);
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
        whole.add(new PlannedChange(turn, prefix + text, make));
    }

    void call(ImportPhase turn, String text, String action, Map<String, String> parameters) {
        add(turn, text, () -> client().callAndWait(action, parameters));
    }

    /** Works like {@link #call} if the import creates the user. */
    void callIfNew(String user, ImportPhase turn, String text, String action, Map<String, String> parameters) {
        whole.addIfNew(user, new PlannedChange(turn, prefix + text, () -> client().callAndWait(action, parameters)));
    }
}
