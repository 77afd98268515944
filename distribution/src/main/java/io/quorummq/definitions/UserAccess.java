/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.core.credential.Credential;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The users of all tenants during one import. They are read once. */
final class UserAccess {

    private final UserRegistry registry;
    private final SecureRandom random;
    private final Map<String, User> present = new LinkedHashMap<>();
    private final Map<String, List<User>> byTenant;
    private final Map<String, String> plannedTenants = new HashMap<>();
    private @Nullable Boolean enforcesRoles;

    UserAccess(UserRegistry registry, SecureRandom random) {
        this.registry = registry;
        this.random = random;
        registry.list().forEach(user -> present.put(user.secretId(), user));
        byTenant = present.values().stream().collect(Collectors.groupingBy(User::tenant));
    }

    UserRegistry registry() {
        return registry;
    }

    String generateKey() {
        return Credential.generate(random).secretKey();
    }

    String tenantOf(String secretId) {
        return User.tenantOf(secretId, present.values());
    }

    List<User> of(String tenant) {
        return byTenant.getOrDefault(tenant, List.of());
    }

    /** Returns the existing user with an ID that the file gives to a tenant. Fails if another tenant has that ID. */
    Optional<User> claim(String secretId, String tenant) {
        var found = Optional.ofNullable(present.get(secretId));
        var owner = found.map(User::tenant).orElseGet(() -> plannedTenants.computeIfAbsent(secretId, id -> tenant));
        if (!owner.equals(tenant)) {
            throw new IllegalArgumentException("the tenant " + owner + " has a user with this ID");
        }
        return found;
    }

    /** Returns whether the import creates this user. Valid when all users have been claimed. */
    boolean isNew(String secretId) {
        return plannedTenants.containsKey(secretId);
    }

    boolean enforcesRoles() {
        if (enforcesRoles == null) {
            enforcesRoles = registry.enforcesRoles();
        }
        return enforcesRoles;
    }
}
