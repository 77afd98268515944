/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.control.protocol.AdminRequests.SetCredentialRequest;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.TenantName;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An update to a credential. Null components leave the corresponding property unchanged.
 *
 * @param roles the complete new list of roles
 * @param isOlderKeyDropped whether to keep only the newest key; this is applied before a new key is added
 * @param newKey a key to add
 * @param near the name whose shard is to serve the credential, or an empty string for its tenant's home shard
 * @param isConfirmed whether the credential moves even if it leaves transactions or MQTT sessions behind
 * @param replacesKeys whether the new key becomes the only one; otherwise the previous key stays valid
 */
public record CredentialChange(
        @Nullable List<String> roles,
        boolean isOlderKeyDropped,
        @Nullable String newKey,
        @Nullable String near,
        boolean isConfirmed,
        boolean replacesKeys) {
    /** Creates an update that only adds its key. */
    public CredentialChange(
            @Nullable List<String> roles,
            boolean isOlderKeyDropped,
            @Nullable String newKey,
            @Nullable String near,
            boolean isConfirmed) {
        this(roles, isOlderKeyDropped, newKey, near, isConfirmed, false);
    }

    /** Creates an update that is rejected if it would leave state behind on the credential's shard. */
    public CredentialChange(
            @Nullable List<String> roles, boolean isOlderKeyDropped, @Nullable String newKey, @Nullable String near) {
        this(roles, isOlderKeyDropped, newKey, near, false);
    }

    /** Creates an update that leaves the credential on its shard. */
    public CredentialChange(@Nullable List<String> roles, boolean isOlderKeyDropped, @Nullable String newKey) {
        this(roles, isOlderKeyDropped, newKey, null);
    }

    /** Extracts the update from a request. */
    public static CredentialChange of(SetCredentialRequest request) {
        return new CredentialChange(
                splitRoles(request.roles()),
                request.dropOlderKey(),
                request.secretKey(),
                request.near(),
                request.isConfirmed());
    }

    /** Parses the roles of a request, which are separated by commas. */
    public static @Nullable List<String> splitRoles(@Nullable String roles) {
        return roles == null
                ? null
                : Arrays.stream(roles.split(",", -1))
                        .filter(role -> !role.isEmpty())
                        .toList();
    }

    private static @Nullable String joinRoles(@Nullable Collection<String> roles) {
        return roles == null ? null : String.join(",", roles);
    }

    /** Returns the same update, in which a new key replaces all others unless they are to overlap. */
    public CredentialChange withOverlap(boolean overlaps) {
        return overlaps || newKey == null ? this : new CredentialChange(roles, true, newKey, near, isConfirmed, true);
    }

    /**
     * Returns the commands that apply this update, in order. A replacement adds the key and then drops the previous one,
     * which a leader of any version understands.
     */
    public List<Call<Empty>> calls(String secretId) {
        return calls(secretId, null);
    }

    /** Works like {@link #calls(String)} for a credential that must still have a {@linkplain Credential#revision revision}. */
    public List<Call<Empty>> calls(String secretId, @Nullable String ifRevision) {
        var first = call(secretId, ifRevision);
        return replacesKeys ? List.of(first, new CredentialChange(null, true, null).call(secretId)) : List.of(first);
    }

    /** Returns the first of the {@link #calls}, which is the only one unless the update replaces keys. */
    public Call<Empty> call(String secretId) {
        return call(secretId, null);
    }

    /** Works like {@link #call(String)} for a credential that must still have a revision. */
    public Call<Empty> call(String secretId, @Nullable String ifRevision) {
        var unconditional = near == null ? AdminCommands.CREDENTIAL_SET : AdminCommands.CREDENTIAL_SET_NEAR;
        return Call.of(
                ifRevision == null ? unconditional : AdminCommands.CREDENTIAL_SET_IF,
                new SetCredentialRequest(
                        secretId, joinRoles(roles), isOlderKeyDropped, newKey, near, isConfirmed, ifRevision));
    }

    /** Returns the same update, which moves the credential even if that leaves state behind. */
    public CredentialChange confirmed() {
        return new CredentialChange(roles, isOlderKeyDropped, newKey, near, true, replacesKeys);
    }

    /**
     * Returns the updated credential, or throws {@link io.quorummq.core.credential.CredentialException} if the update
     * is invalid.
     */
    public Credential applyTo(Credential before) {
        return applyTo(before, tenant -> false);
    }

    /** Works like {@link #applyTo(Credential)} in a cluster that has the given tenants. */
    public Credential applyTo(Credential before, Predicate<TenantName> tenants) {
        var after = roles == null ? before : before.withRoles(roles);
        after = near == null ? after : after.withNear(near, tenants);
        after = isOlderKeyDropped ? after.withoutOlderKey() : after;
        after = newKey == null ? after : after.withKey(newKey);
        return replacesKeys ? after.withoutOlderKey() : after;
    }
}
