/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;

/**
 * Looks up the credentials that are currently valid.
 *
 * <p>A credential may have any login name, but only names that begin with {@code AKID} can also sign HTTP requests.
 * Lookups are cheap enough for every request, are thread-safe, and reflect an added or removed credential immediately.
 */
@FunctionalInterface
public interface Credentials {
    /** Returns the credential with exactly this ID. The comparison is case-sensitive. */
    Optional<Credential> find(String secretId);

    /**
     * Returns the credential of an authenticated caller, built-in or external, by its {@linkplain Credential#account
     * account}. Must not be called with a name that a client has supplied.
     */
    default Optional<Credential> findAccount(String account) {
        return find(account).or(() -> ExternalAccount.parse(account));
    }

    /** Returns a text that changes when the user with this ID is removed and created again. It may be empty. */
    default String serialOf(String secretId) {
        return "";
    }

    /** Returns the authenticator for users that have no built-in credential. */
    default ExternalLogins externalLogins() {
        return ExternalLogins.DISABLED;
    }

    /** Returns whether any credential has only a hashed password, which cannot be used for SCRAM. */
    default boolean haveHashes() {
        return false;
    }

    /** Returns the built-in credentials of the tenant, if this implementation can list credentials. */
    default List<Credential> allOf(TenantName tenant) {
        return List.of();
    }
}
