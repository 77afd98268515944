/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The queues, topics, subscriptions and users that are defined in a cluster or in a definitions file. */
public final class Definitions {
    private final Map<DefinitionSection, Map<String, Definition>> sections = new EnumMap<>(DefinitionSection.class);

    Definitions() {}

    public boolean hasUsers() {
        return !all(DefinitionSection.USERS).isEmpty();
    }

    /** Returns the subscriptions that sign their push requests. Nodes never disclose the signing keys. */
    public List<String> signedSubscriptions() {
        return all(DefinitionSection.SUBSCRIPTIONS).stream()
                .filter(one -> one.is("signed"))
                .map(Definition::name)
                .toList();
    }

    /** Adds a definition and returns the one with the same name that it replaces, if any. */
    Optional<Definition> put(Definition definition) {
        return Optional.ofNullable(sections.computeIfAbsent(definition.section(), section -> new LinkedHashMap<>())
                .put(definition.name(), definition));
    }

    Collection<Definition> all(DefinitionSection section) {
        return sections.getOrDefault(section, Map.of()).values();
    }

    Optional<Definition> find(DefinitionSection section, String name) {
        return Optional.ofNullable(sections.getOrDefault(section, Map.of()).get(name));
    }

    /** Returns the definitions that result from importing these over the others. */
    Definitions mergedOver(Definitions others) {
        var both = new Definitions();
        for (var section : DefinitionSection.values()) {
            others.all(section).forEach(both::put);
            for (var one : all(section)) {
                both.put(others.find(section, one.name())
                        .map(other -> one.withDefaults(other.members()))
                        .orElse(one));
            }
        }
        return both;
    }
}
