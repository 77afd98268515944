/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may manage users, keys and the configuration without access to a node's files.
 *
 * @param isUpgraded whether the cluster was created by a release in which this did not need a role
 * @param substitute the ID of the credential that administers such a cluster while none has the role
 */
public record Administrators(boolean isUpgraded, @Nullable String substitute) {
    public static final Administrators BY_ROLE = new Administrators(false, null);

    /** Returns the administrators of an upgraded cluster with these credentials, of which the oldest comes first. */
    public static Administrators ofUpgraded(Collection<Credential> all) {
        var oldest = all.stream()
                .filter(Credential::hasFullAccess)
                .map(Credential::secretId)
                .findFirst();
        return new Administrators(true, all.stream().anyMatch(BY_ROLE::include) ? null : oldest.orElse(null));
    }

    public boolean include(Credential user) {
        return user.hasFullAccess() && (user.roles() != null || user.secretId().equals(substitute));
    }

    /** Returns whether the user may manage users in the console, which an upgrade does not take from anyone. */
    public boolean includeInConsole(Credential user) {
        return isUpgraded ? user.hasFullAccess() : include(user);
    }

    /** Returns the error for a user who is not an administrator, which says how to grant the role. */
    public static String denial(String operation, Credential user) {
        var required = operation + " requires the role " + Credential.ADMINISTRATOR + " in the tenant default.";
        if (!user.tenant().isDefault()) {
            return required;
        }
        return required
                + (user.isExternal()
                        ? " To grant it, map the user or a group to it in LoginPlugin."
                        : " To grant it, run 'quorummq credential set " + user.secretId() + " --role "
                                + Credential.ADMINISTRATOR + "' on a node.");
    }
}
