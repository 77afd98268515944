/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.TenantName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The response that lists all credentials of the cluster, in order. */
public record CredentialListing(List<Credential> credentials) {
    /** Makes a defensive copy of the list. */
    public CredentialListing {
        credentials = List.copyOf(credentials);
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static CredentialListing parse(byte[] bytes) {
        return new CredentialListing(Json.of(Json.parse(bytes)).objects("credentials").stream()
                .map(CredentialListing::credential)
                .toList());
    }

    /** Parses one credential. Nodes of the first release omit the roles, which are then null. */
    private static Credential credential(Json one) {
        var roles = one.textsOrNull("roles");
        var nearTenant = one.textOrNull("nearTenant");
        return new Credential(
                        one.text("secretId"),
                        one.text("secretKey"),
                        one.textOrNull("olderKey"),
                        roles == null ? null : Set.copyOf(roles))
                .withTenant(Objects.requireNonNullElse(one.textOrNull("tenant"), TenantName.DEFAULT.value()))
                .withNear(
                        Objects.requireNonNullElse(one.textOrNull("near"), ""),
                        named -> named.value().equals(nearTenant));
    }

    public byte[] bytes() {
        return Json.bytes(Map.of(
                "credentials",
                credentials.stream().map(CredentialListing::members).toList()));
    }

    private static Map<String, @Nullable Object> members(Credential credential) {
        var members = new LinkedHashMap<String, @Nullable Object>();
        members.put("secretId", credential.secretId());
        members.put("secretKey", credential.secretKey());
        members.put("olderKey", credential.olderKey());
        var roles = credential.roles();
        members.put("roles", roles == null ? null : List.copyOf(roles));
        members.put("tenant", credential.tenant().value());
        var target = credential.target();
        if (target != null) {
            members.put("near", target.textFor(credential.tenant()));
            members.put("nearTenant", target.tenant().value());
        }
        return members;
    }
}
