/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.PluginProperties;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.ExternalAccount;
import io.quorummq.core.tenant.TenantName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps the name and the groups of an external user to roles and a tenant.
 *
 * @param areGroupsRoles whether a group also counts as the role of the same name, as in Artemis
 * @param rules the rules by their keys, which are {@code user.NAME} and {@code group.NAME}
 */
public record RoleMapping(boolean areGroupsRoles, Map<String, Rule> rules) {
    private static final String USER = "user.";
    private static final String GROUP = "group.";
    private static final String ROLES = "roles=";
    private static final String TENANT = "tenant=";
    private static final String RULE_FORM = "roles=ROLE,ROLE or tenant=TENANT, or both separated by a space";
    private static final int ROLES_MAX = 128;
    private static final int SHOWN_GROUPS_MAX = 20;

    public RoleMapping {
        rules = Map.copyOf(rules);
    }

    static RoleMapping of(PluginProperties properties, Set<String> keys) {
        var rules = new HashMap<String, Rule>();
        for (var key : keys) {
            if (key.startsWith(USER) || key.startsWith(GROUP)) {
                var text = properties.text(key).orElse("");
                rules.put(
                        key,
                        Rule.parse(text)
                                .orElseThrow(() -> new ConfigurationException(
                                        properties.invalidValueMessage(key, text, RULE_FORM))));
            }
        }
        return new RoleMapping(properties.isTrue("groups-as-roles", true), rules);
    }

    /**
     * Returns the user's credential. Only a rule can grant a built-in role, because anyone who may create a group
     * in the directory could otherwise take over the cluster.
     *
     * @throws CredentialException if the user has no role, or belongs to several tenants
     */
    Credential credentialOf(DirectoryUser user, ConfiguredRoles configured) {
        requireExactSpelling(USER + user.name());
        var matching = Stream.concat(
                        Stream.of(USER + user.name()), user.groups().stream().map(group -> GROUP + group))
                .flatMap(key -> Stream.ofNullable(rules.get(key)))
                .toList();
        var roles = new TreeSet<String>();
        matching.forEach(rule -> roles.addAll(rule.roles()));
        if (configured.isEmpty()) {
            // Without security settings, no other role grants anything.
            roles.removeIf(role -> !Credential.isBuiltInRole(role));
        } else if (areGroupsRoles) {
            user.groups().stream()
                    .filter(group -> configured.contains(group) && Credential.isRole(group))
                    .filter(group -> !Credential.isBuiltInRole(group))
                    .forEach(roles::add);
        }
        if (roles.isEmpty()) {
            throw noRole(user, configured);
        }
        if (roles.size() > ROLES_MAX) {
            throw new CredentialException("the user has " + roles.size() + " roles; allowed: at most " + ROLES_MAX);
        }
        return ExternalAccount.of(user.name(), tenantOf(matching), roles);
    }

    /**
     * LDAP accepts {@code ALICE} for {@code alice}, and the module reports the name as the client wrote it. Such a login
     * must not escape the tenant of its rule. It cannot be given the rule either, because other modules tell the names apart.
     */
    private void requireExactSpelling(String key) {
        if (rules.containsKey(key)) {
            return;
        }
        var folded = ExternalAccount.fold(key);
        for (var other : rules.keySet()) {
            if (other.startsWith(USER) && ExternalAccount.fold(other).equals(folded)) {
                throw new CredentialException(
                        "the user name differs from that of the rule '" + other + "' only in case, accents or spaces");
            }
        }
    }

    private static CredentialException noRole(DirectoryUser user, ConfiguredRoles configured) {
        var groups = user.groups().stream().sorted().limit(SHOWN_GROUPS_MAX).toList();
        var remedy = configured.isEmpty()
                ? "without <security-settings>, only a mapping to a built-in role, such as " + Credential.FULL_ACCESS
                        + ", grants access"
                : "map the user or a group to a role in LoginPlugin";
        return new CredentialException(
                "user " + user.name() + " with the groups " + groups + " has no role; " + remedy);
    }

    private static TenantName tenantOf(List<Rule> matching) {
        var tenants = matching.stream()
                .flatMap(rule -> Stream.ofNullable(rule.tenant()))
                .distinct()
                .toList();
        if (tenants.size() > 1) {
            throw new CredentialException("the user is mapped to the tenants " + tenants + "; allowed: one tenant");
        }
        return tenants.isEmpty() ? TenantName.DEFAULT : tenants.get(0);
    }

    /**
     * The roles and the tenant that a user or a group is mapped to.
     *
     * @param tenant null if the rule names none
     */
    public record Rule(Set<String> roles, @Nullable TenantName tenant) {
        public Rule {
            roles = Set.copyOf(roles);
        }

        private static Optional<Rule> parse(String text) {
            var roles = new HashSet<String>();
            TenantName tenant = null;
            for (var word : text.split("\\s+", -1)) {
                var value = word.substring(word.indexOf('=') + 1);
                if (word.startsWith(ROLES)) {
                    roles.addAll(List.of(value.split(",", -1)));
                } else if (word.startsWith(TENANT) && tenant == null && TenantName.isValid(value)) {
                    tenant = new TenantName(value);
                } else {
                    return Optional.empty();
                }
            }
            return roles.stream().allMatch(Credential::isRole)
                    ? Optional.of(new Rule(roles, tenant))
                    : Optional.empty();
        }
    }
}
