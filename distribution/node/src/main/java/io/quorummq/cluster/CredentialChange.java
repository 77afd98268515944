/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import io.quorummq.core.credential.Credential;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An update to a credential. Null components leave the corresponding property unchanged.
 *
 * @param roles the complete new list of roles
 * @param isOlderKeyDropped whether to keep only the newest key; this is applied before a new key is added
 * @param newKey a key to add; the previous key stays valid
 */
public record CredentialChange(
        @Nullable List<String> roles,
        boolean isOlderKeyDropped,
        @Nullable String newKey) {
    /** Extracts the update from a request. */
    public static CredentialChange of(ClusterRequest request) {
        var arguments = request.arguments();
        return new CredentialChange(
                roles(request),
                arguments.containsKey(ClusterRequest.DROP_OLDER_KEY),
                arguments.get(ClusterRequest.SECRET_KEY));
    }

    /** Returns the roles listed in a request, or null if the request has no roles argument. */
    public static @Nullable List<String> roles(ClusterRequest request) {
        var roles = request.arguments().get(ClusterRequest.ROLES);
        return roles == null
                ? null
                : Arrays.stream(roles.split(",", -1))
                        .filter(role -> !role.isEmpty())
                        .toList();
    }

    /** Creates the request that applies this update to the given credential. */
    public ClusterRequest request(String secretId) {
        var request = ClusterRequest.of(ClusterRequest.CREDENTIAL_SET).with(ClusterRequest.SECRET_ID, secretId);
        if (roles != null) {
            request = request.with(ClusterRequest.ROLES, String.join(",", roles));
        }
        if (isOlderKeyDropped) {
            request = request.with(ClusterRequest.DROP_OLDER_KEY, "");
        }
        return newKey == null ? request : request.with(ClusterRequest.SECRET_KEY, newKey);
    }

    /**
     * Returns the updated credential, or throws {@link io.quorummq.core.credential.CredentialException} if the update
     * is invalid.
     */
    public Credential applyTo(Credential before) {
        var after = roles == null ? before : before.withRoles(roles);
        after = isOlderKeyDropped ? after.withoutOlderKey() : after;
        return newKey == null ? after : after.withKey(newKey);
    }
}
