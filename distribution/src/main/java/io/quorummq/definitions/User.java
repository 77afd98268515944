/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.TenantName;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A built-in user as a command sees it.
 *
 * @param roles sorted
 * @param keys the newest first; empty if the cluster does not disclose them
 */
public record User(
        String secretId,
        String tenant,
        List<String> roles,
        Optional<String> near,
        boolean hasOlderKey,
        List<String> keys) {

    public static User of(Credential credential) {
        return new User(
                credential.secretId(),
                credential.tenant().value(),
                List.copyOf(credential.roles()),
                credential.near(),
                credential.olderKey() != null,
                credential.keys());
    }

    /** Returns the tenant of the user with the given ID, or the default tenant if there is no such user. */
    public static String tenantOf(String secretId, Collection<User> users) {
        return users.stream()
                .filter(user -> user.secretId.equals(secretId))
                .map(User::tenant)
                .findAny()
                .orElse(TenantName.DEFAULT.value());
    }

    public boolean isOfDefaultTenant() {
        return tenant.equals(TenantName.DEFAULT.value());
    }

    /** Omits the keys. */
    @Override
    public String toString() {
        return secretId;
    }
}
