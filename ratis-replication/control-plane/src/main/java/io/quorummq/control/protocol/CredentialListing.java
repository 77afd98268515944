/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorummq.core.credential.Credential;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The response that lists all credentials of the cluster, in order. */
public record CredentialListing(@JsonProperty("credentials") List<Entry> entries) {
    /** One credential. Full access is sent as no roles, as release 0.5.0 expects. */
    public record Entry(
            String secretId,
            String secretKey,
            @Nullable String olderKey,
            @Nullable List<String> roles,
            String tenant,
            Optional<String> near,
            Optional<String> nearTenant) {
        private static Entry of(Credential credential) {
            var target = Optional.ofNullable(credential.target());
            return new Entry(
                    credential.secretId(),
                    credential.secretKey(),
                    credential.olderKey(),
                    credential.roles().equals(Set.of(Credential.FULL_ACCESS)) ? null : List.copyOf(credential.roles()),
                    credential.tenant().value(),
                    target.map(named -> named.textFor(credential.tenant())),
                    target.map(named -> named.tenant().value()));
        }

        private Credential credential() {
            return new Credential(
                            secretId,
                            secretKey,
                            olderKey,
                            roles == null ? Set.of(Credential.FULL_ACCESS) : Set.copyOf(roles))
                    .withTenant(tenant)
                    .withNear(near.orElse(""), named -> nearTenant.equals(Optional.of(named.value())));
        }

        /** Omits the keys. */
        @Override
        public String toString() {
            return secretId;
        }
    }

    /** Rejects an invalid credential, so that it counts as a response that cannot be parsed. */
    public CredentialListing {
        entries.forEach(Entry::credential);
    }

    public static CredentialListing of(List<Credential> credentials) {
        return new CredentialListing(credentials.stream().map(Entry::of).toList());
    }

    public List<Credential> credentials() {
        return entries.stream().map(Entry::credential).toList();
    }
}
