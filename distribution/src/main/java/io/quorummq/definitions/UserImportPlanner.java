/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.definitions.ImportPlan.ImportPhase;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates a user in a definitions file and plans the changes that create or update it. An import never invalidates a
 * key that is currently valid.
 */
final class UserImportPlanner {
    private static final List<String> UNLIMITED = List.of(Credential.ADMINISTRATOR);

    private final ImportPlan plan;
    private final UserRegistry users;
    private final BooleanSupplier hasPermissions;
    private final SecureRandom random;
    private final Map<String, Credential> present = new HashMap<>();
    private @Nullable Boolean hasRoles;

    UserImportPlanner(ImportPlan plan, UserRegistry users, BooleanSupplier hasPermissions, SecureRandom random) {
        this.plan = plan;
        this.users = users;
        this.hasPermissions = hasPermissions;
        this.random = random;
        users.list().forEach(user -> present.put(user.secretId(), user));
    }

    /**
     * Returns a user's effective roles. A user who was never assigned roles has the same permissions as an
     * administrator.
     */
    private static List<String> rolesOf(Credential user) {
        var roles = user.roles();
        return roles == null ? UNLIMITED : List.copyOf(roles);
    }

    void planChanges(Definition user) {
        var wanted = new Credential(
                user.name(),
                user.has("secretKey")
                        ? user.text("secretKey")
                        : Credential.generate(random).secretKey(),
                user.has("olderKey") ? user.text("olderKey") : null,
                user.has("roles") ? Set.copyOf(user.texts("roles")) : null);
        // This also validates the name.
        var near = wanted.withNear(user.text("near")).near();
        var found = present.get(user.name());
        if (found == null) {
            add(user, wanted);
            return;
        }
        if (near.isPresent() && !found.withNear(near.get()).near().equals(found.near())) {
            plan.add(
                    ImportPhase.RIGHTS,
                    "set " + user + " near=" + near.get(),
                    () -> users.change(user.name(), new CredentialChange(null, false, null, near.get())));
        }
        if (user.has("secretKey") && !found.keys().contains(wanted.secretKey())) {
            var change = new CredentialChange(
                    null, false, found.withKey(wanted.secretKey()).secretKey());
            plan.add(
                    ImportPhase.RIGHTS,
                    "set " + user + " secretKey (the previous key stays valid)",
                    () -> users.change(user.name(), change));
        }
        if (user.has("roles") && !rolesOf(found).equals(rolesOf(wanted)) && storesRoles(wanted)) {
            plan.add(
                    ImportPhase.RIGHTS,
                    "set " + user + " roles=" + rolesOf(wanted),
                    () -> users.change(user.name(), new CredentialChange(rolesOf(wanted), false, null)));
        }
    }

    private void add(Definition user, Credential wanted) {
        var older = wanted.olderKey();
        var first = new Credential(
                user.name(),
                older == null ? wanted.secretKey() : older,
                null,
                storesRoles(wanted) ? wanted.roles() : null);
        plan.add(
                ImportPhase.NEW_USERS,
                "create " + user
                        + (wanted.roles() == null && storesRoles(wanted) ? " without roles or permissions" : "")
                        + (user.has("secretKey") ? "" : " with a new key: see 'quorummq credential list --keys'"),
                () -> {
                    users.add(first.withNear(user.text("near")));
                    if (older != null) {
                        users.change(user.name(), new CredentialChange(null, false, wanted.secretKey()));
                    }
                });
    }

    /**
     * Returns whether the cluster enforces roles. Fails for a restricted user if it does not, because every user then
     * has all permissions.
     */
    private boolean storesRoles(Credential wanted) {
        if (hasRoles == null) {
            hasRoles = hasPermissions.getAsBoolean();
        }
        if (!hasRoles && !wanted.isUnlimited()) {
            throw CredentialException.noPermissions();
        }
        return hasRoles;
    }
}
