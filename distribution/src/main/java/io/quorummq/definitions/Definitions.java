/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** The objects of one tenant, or the tenants with their objects, as a cluster or a definitions file has them. */
public final class Definitions {
    private final Map<DefinitionSection, Map<String, Definition>> sections = new EnumMap<>(DefinitionSection.class);

    private final Map<String, Definitions> tenants = new LinkedHashMap<>();
    private final IdentityHashMap<Definition, Usage> usages = new IdentityHashMap<>();

    Definitions() {}

    /** Returns whether these are the definitions of tenants, rather than those of one tenant's objects. */
    public boolean isOfTenants() {
        return has(DefinitionSection.TENANTS);
    }

    /** Returns whether there is a list for the section, even an empty one. */
    boolean has(DefinitionSection section) {
        return sections.containsKey(section);
    }

    /** Returns the entries of a section, and adds an empty list if there is none. */
    Map<String, Definition> open(DefinitionSection section) {
        return sections.computeIfAbsent(section, missing -> new LinkedHashMap<>());
    }

    /** Returns the objects of a tenant that the section of tenants defines. */
    Definitions of(Definition tenant) {
        return Objects.requireNonNull(tenants.get(tenant.name()));
    }

    Optional<Definition> put(Definition tenant, Definitions objects) {
        tenants.put(tenant.name(), objects);
        return put(tenant);
    }

    /** Adds a queue, topic or subscription of a cluster. */
    void put(Definition definition, Usage usage) {
        put(definition);
        usages.put(definition, usage);
    }

    Usage usageOf(Definition definition) {
        return usages.getOrDefault(definition, new Usage(0, Usage.Owner.DEFINITIONS));
    }

    public boolean hasUsers() {
        return !all(DefinitionSection.USERS).isEmpty()
                || tenants.values().stream().anyMatch(Definitions::hasUsers);
    }

    /** Returns the subscriptions that sign their push requests. Nodes never disclose the signing keys. */
    public List<String> signedSubscriptions() {
        var names = all(DefinitionSection.SUBSCRIPTIONS).stream()
                .filter(one -> one.is("signed"))
                .map(Definition::name)
                .collect(Collectors.toCollection(ArrayList::new));
        tenants.forEach((tenant, objects) ->
                objects.signedSubscriptions().forEach(name -> names.add(name + " of tenant " + tenant)));
        return names;
    }

    /** Adds a definition and returns the one with the same name that it replaces, if any. */
    Optional<Definition> put(Definition definition) {
        return Optional.ofNullable(open(definition.section()).put(definition.name(), definition));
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
        for (var section : DefinitionSection.OF_A_TENANT) {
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
