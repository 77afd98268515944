/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.AddressRole;
import io.quorummq.core.credential.Credential;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.settings.impl.HierarchicalObjectRepository;

/**
 * Describes what the roles of a user grant under a configuration, without an engine. It authorizes nothing, and does not
 * know the settings of a plugin or those that management clients have stored.
 */
public record RoleGrants(Configuration configuration) {
    private static final String EVERYWHERE = "#";

    /** The permissions of a role on the addresses that match a pattern, by their names in broker.xml. */
    public record Grant(String match, String role, List<String> permissions) {}

    /** Returns the grants by role. A role that grants nothing has one without a match and without permissions. */
    public List<Grant> of(Credential user) {
        return user.roles().stream()
                .flatMap(role -> {
                    var grants =
                            Stream.concat(builtIn(role, user), configured(role)).toList();
                    return grants.isEmpty() ? Stream.of(new Grant("", role, List.of())) : grants.stream();
                })
                .toList();
    }

    /** Returns false if the user can create no queue or topic with any name through the management actions. */
    public boolean mayCreate(Credential user) {
        return hasAnywhere(user, CheckType.CREATE_DURABLE_QUEUE);
    }

    /** Returns false if the user can send to no queue or topic, and so cannot move a message either. */
    public boolean maySend(Credential user) {
        return hasAnywhere(user, CheckType.SEND);
    }

    private boolean hasAnywhere(Credential user, CheckType permission) {
        var needed = AuthorizationPolicy.name(permission);
        return user.isUnlimited()
                || isUnknown(user)
                || of(user).stream().anyMatch(grant -> grant.permissions().contains(needed));
    }

    /** Returns false if the user is no operator. */
    public boolean managesTenants(Credential user) {
        if (!user.tenant().isDefault()) {
            return false;
        }
        var matches = new HierarchicalObjectRepository<Set<Role>>(configuration.getWildcardConfiguration());
        matches.setDefault(Set.of());
        settings().forEach(matches::addMatch);
        var granted = matches.getMatch(configuration.getManagementAddress().toString());
        return user.isUnlimited() || isUnknown(user) || AuthorizationPolicy.isGranted(user, granted, CheckType.MANAGE);
    }

    private static Stream<Grant> builtIn(String role, Credential user) {
        var all = names(type -> type != CheckType.VIEW && type != CheckType.EDIT);
        return switch (role) {
            case Credential.ADMINISTRATOR, Credential.FULL_ACCESS -> {
                var administers = role.equals(Credential.ADMINISTRATOR) && user.isAdministrator();
                yield Stream.of(new Grant(
                        EVERYWHERE,
                        role,
                        administers
                                ? Stream.concat(all.stream(), Stream.of("administer"))
                                        .toList()
                                : all));
            }
            case Credential.VIEWER -> Stream.of(new Grant(EVERYWHERE, role, List.of("view")));
            default ->
                Stream.concat(
                        AddressRole.SEND.patternIn(role).stream().map(match -> new Grant(match, role, List.of("send"))),
                        AddressRole.CONSUME.patternIn(role).stream()
                                .map(match -> new Grant(match, role, List.of("consume", "browse"))));
        };
    }

    private Stream<Grant> configured(String name) {
        return settings().entrySet().stream()
                .map(setting -> new Grant(
                        setting.getKey(),
                        name,
                        names(type -> setting.getValue().stream()
                                .anyMatch(role -> role.getName().equals(name) && type.hasRole(role)))))
                .filter(grant -> !grant.permissions().isEmpty());
    }

    private static List<String> names(Predicate<CheckType> isGranted) {
        return Stream.of(CheckType.values())
                .filter(isGranted)
                .map(AuthorizationPolicy::name)
                .toList();
    }

    private boolean isUnknown(Credential user) {
        return hasPlugin() && !user.roles().stream().allMatch(Credential::isBuiltInRole);
    }

    /** With a plugin, getSecurityRoles would contact its server. */
    private Map<String, Set<Role>> settings() {
        return hasPlugin() ? Map.of() : new TreeMap<>(configuration.getSecurityRoles());
    }

    private boolean hasPlugin() {
        return !configuration.getSecuritySettingPlugins().isEmpty();
    }
}
