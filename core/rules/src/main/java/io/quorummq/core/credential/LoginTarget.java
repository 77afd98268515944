/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import io.quorummq.core.tenant.TenantName;
import java.util.regex.Pattern;

/**
 * The queue or topic whose shard serves the connections of a credential. It does not have to exist.
 *
 * @param tenant the tenant of the name, which differs from the credential's only for a credential of the default tenant
 * @param name the name relative to that tenant
 */
public record LoginTarget(TenantName tenant, String name) {
    private static final Pattern NAME = Pattern.compile("[^\\p{IsWhite_Space}\\p{Cc}]{1,1024}");

    /** Throws {@link CredentialException} for a name that a credential file cannot hold. */
    public LoginTarget {
        if (!NAME.matcher(name).matches()) {
            throw new CredentialException("near \"" + CredentialException.shown(name)
                    + "\" is not allowed: a queue or topic name of 1 to 1024 characters without spaces");
        }
    }

    /** Returns the text that {@link Credential#withNear} turns into this target for a credential of the given tenant. */
    public String textFor(TenantName own) {
        return own.equals(tenant) && !TenantName.namedBy(name).equals(own) ? name : tenant.addressOf(name);
    }
}
