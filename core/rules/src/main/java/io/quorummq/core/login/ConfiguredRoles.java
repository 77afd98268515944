/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import java.util.Set;

/**
 * The roles to which the cluster's security settings grant permissions.
 *
 * @param isOpenEnded whether a plugin supplies security settings, which may name any role
 */
public record ConfiguredRoles(Set<String> names, boolean isOpenEnded) {
    public ConfiguredRoles {
        names = Set.copyOf(names);
    }

    boolean contains(String role) {
        return isOpenEnded || names.contains(role);
    }

    boolean isEmpty() {
        return !isOpenEnded && names.isEmpty();
    }
}
