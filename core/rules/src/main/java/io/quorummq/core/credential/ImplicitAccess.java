/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import io.quorummq.core.FeatureLevel;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Translates the access that credentials have without a role, in a text from before {@link FeatureLevel#NAMED_ACCESS}, into
 * roles.
 *
 * @param areRolesEnforced false if a credential without a built-in role has full access, as it had without security settings
 * @param hasSubstitute whether the oldest credential with full access administers while none has the role for it
 */
public record ImplicitAccess(boolean areRolesEnforced, boolean hasSubstitute) {
    /** The comment that marks a text in which all access is named. */
    private static final String NAMED = "# Each credential has only the access that its roles grant.";

    private static final Pattern ONLY_FULL_ACCESS =
            Pattern.compile("(?m)^(\\S+ \\S+) roles=" + Credential.FULL_ACCESS + "(?= |$)");

    /** Returns whether the stored text may give access without naming a role. */
    public static boolean appliesTo(String text) {
        return text.lines().noneMatch(NAMED::equals);
    }

    /** Marks a text whose roles name all access, so that it is not translated again. */
    public static String markNamed(String text) {
        return appliesTo(text) ? text + NAMED + "\n" : text;
    }

    /** Returns the text to store. Until it is marked, full access has the form that earlier releases understand. */
    public static String storedForm(String text) {
        return appliesTo(text) ? ONLY_FULL_ACCESS.matcher(text).replaceAll("$1") : text;
    }

    /** Returns whether a credential with these roles has full access only because roles are not enforced. */
    public boolean lifts(Collection<String> roles) {
        return !areRolesEnforced && roles.stream().noneMatch(Credential::isBuiltInRole);
    }

    /** Returns the credential that administers without the role. The oldest credential must come first. */
    public Optional<Credential> substituteAmong(List<Credential> stored) {
        return hasSubstitute && stored.stream().noneMatch(Credential::isAdministrator)
                ? stored.stream().filter(Credential::hasFullAccess).findFirst()
                : Optional.empty();
    }

    /** Returns the text with the roles that give each credential the access that it has now. */
    public String translate(ClusterCredentialStore stored) {
        var substitute = substituteAmong(stored.list());
        return stored.changedAll(credential -> {
            if (substitute.equals(Optional.of(credential))) {
                return credential.withRoles(List.of(Credential.ADMINISTRATOR));
            }
            var roles = new HashSet<>(credential.roles());
            if (lifts(roles)) {
                roles.add(Credential.FULL_ACCESS);
            }
            return credential.withRoles(roles);
        });
    }
}
