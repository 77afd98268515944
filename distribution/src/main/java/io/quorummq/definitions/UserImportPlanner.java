/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.core.credential.AddressRole;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.NewKeys;
import io.quorummq.definitions.PlannedChange.ImportPhase;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates the users of a tenant in a definitions file and plans the changes that create, update or delete them.
 */
record UserImportPlanner(ImportPlan plan, UserAccess users, String tenant, DefinitionsImport.Options options) {

    void planChanges(Definition user) {
        var wanted = new Credential(
                        user.name(),
                        user.has("secretKey") ? user.text("secretKey") : users.generateKey(),
                        user.has("olderKey") ? user.text("olderKey") : null,
                        user.has("roles") ? Set.copyOf(user.texts("roles")) : Set.copyOf(options.defaultRoles()))
                .withTenant(tenant)
                .withNear(user.text("near"));
        users.claim(user.name(), tenant).ifPresentOrElse(found -> change(user, wanted, found), () -> add(user, wanted));
    }

    private void change(Definition user, Credential wanted, User found) {
        if (user.has("near") && !wanted.near().equals(found.near())) {
            set(user, "near=" + user.text("near"), new CredentialChange(null, false, null, user.text("near")));
        }
        if (user.has("secretKey") && !users.registry().hasKey(found, wanted.secretKey())) {
            setKey(user, wanted, found);
        }
        var roles = User.of(wanted).roles();
        if (user.has("roles") && !roles.equals(found.roles()) && !withholdsRoles(wanted, found)) {
            AddressRole.requireValid(roles);
            if (user.name().equals(options.caller())
                    && !wanted.isAdministrator()
                    && users.registry().isRemote()) {
                throw new IllegalArgumentException(
                        "these roles would lock you out; import them with another administrator's credential");
            }
            set(user, "roles=" + roles, new CredentialChange(roles, false, null));
        }
    }

    /** A file whose older key is the user's present one describes an overlap. */
    private void setKey(Definition user, Credential wanted, User found) {
        requireLength(wanted.secretKey());
        var older = wanted.olderKey();
        var overlaps =
                options.keys().overlaps() || (older != null && users.registry().hasKey(found, older));
        if (overlaps && found.hasOlderKey()) {
            throw CredentialException.twoKeys(user.name());
        }
        var change = new CredentialChange(null, false, wanted.secretKey()).withOverlap(overlaps);
        plan.add(
                user.name().equals(options.caller()) ? ImportPhase.OWN_KEY : ImportPhase.RIGHTS,
                "set " + user + " secretKey (the previous key " + (overlaps ? "stays valid)" : "stops working)"),
                () -> users.registry().change(user.name(), change));
    }

    private void requireLength(String key) {
        if (NewKeys.isShort(key)
                && (!options.keys().allowsShortKeys() || users.registry().isRemote())) {
            throw new CredentialException("a key has fewer than " + NewKeys.CHARACTERS_MIN
                    + " characters: replace it, or keep it with --allow-short-keys and an instance directory");
        }
    }

    /**
     * Returns whether the user's roles are ignored, and warns if so. Release 0.2.0 exported users without roles as administrators,
     * and its files look like later ones.
     */
    private boolean withholdsRoles(Credential wanted, @Nullable User found) {
        var isWithheld = !options.grantsAdmin()
                && Set.of(Credential.ADMINISTRATOR).equals(wanted.roles())
                && (!users.enforcesRoles() || (found != null && found.roles().equals(List.of(Credential.FULL_ACCESS))));
        if (isWithheld) {
            options.warnings()
                    .accept("user " + wanted.secretId() + " is not given the role " + Credential.ADMINISTRATOR
                            + ": add --grant-admin if it is to manage users");
        }
        return isWithheld;
    }

    private void set(Definition user, String text, CredentialChange change) {
        plan.add(
                ImportPhase.RIGHTS,
                "set " + user + " " + text,
                () -> users.registry().change(user.name(), change));
    }

    private void add(Definition user, Credential wanted) {
        if (!user.has("roles") && wanted.roles().isEmpty()) {
            throw new CredentialException(
                    "a new user needs a grant: add \"roles\" to it in the file, or name a role for"
                            + " all such users with --default-role, such as " + Credential.FULL_ACCESS);
        }
        AddressRole.requireValid(wanted.roles());
        wanted.keys().forEach(this::requireLength);
        var older = wanted.olderKey();
        var first = new Credential(
                user.name(),
                older == null ? wanted.secretKey() : older,
                null,
                user.has("roles") && withholdsRoles(wanted, null) ? Set.of(Credential.FULL_ACCESS) : wanted.roles(),
                wanted.tenant(),
                wanted.target());
        var generated = users.registry().isRemote() || !wanted.canSign()
                ? " with a key that is not shown: get another one with 'quorummq credential set --new-key'"
                : " with a new key: see 'quorummq credential list --keys'";
        plan.add(
                ImportPhase.NEW_USERS,
                "create " + user
                        + (user.has("roles") ? "" : " roles=" + wanted.roles())
                        + (user.has("secretKey") ? "" : generated),
                () -> {
                    users.registry().add(first);
                    if (older != null) {
                        users.registry().change(user.name(), new CredentialChange(null, false, wanted.secretKey()));
                    }
                });
    }

    /** Plans to delete the users that the file's list lacks, except the one who makes the import. */
    void planDeletions() {
        if (!plan.wanted().has(DefinitionSection.USERS)) {
            return;
        }
        for (var user : users.of(tenant)) {
            var id = user.secretId();
            if (!id.equals(options.caller())
                    && plan.wanted().find(DefinitionSection.USERS, id).isEmpty()) {
                plan.add(
                        ImportPhase.DELETED_USERS,
                        "delete user " + id,
                        () -> users.registry().remove(id));
            }
        }
    }
}
