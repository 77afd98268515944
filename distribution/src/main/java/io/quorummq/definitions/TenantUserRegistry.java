/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.core.credential.Credential;
import java.util.List;

/** A view of the users of one tenant, because a definitions file covers a single tenant. */
public record TenantUserRegistry(UserRegistry all, String tenant) implements UserRegistry {
    @Override
    public List<Credential> list() {
        return all.list().stream()
                .filter(user -> user.tenant().value().equals(tenant))
                .toList();
    }

    @Override
    public void add(Credential added) {
        all.add(added.withTenant(tenant));
    }

    @Override
    public void change(String secretId, CredentialChange change) {
        all.change(secretId, change);
    }
}
