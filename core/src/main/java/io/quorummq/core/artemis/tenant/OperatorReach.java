/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the splits that would take a tenant away from an operator, whose connections reach only the tenants of their own
 * shard. It goes by permissions, because past traffic cannot show what a login will need.
 *
 * @param isOperator tests the ID of a credential
 */
public record OperatorReach(ShardBoundary boundary, Credentials credentials, Predicate<String> isOperator) {
    /**
     * Returns whether a login could use a tenant before the split, but not after it.
     *
     * @param range the names that move, or null for the whole tenant
     */
    public boolean isReducedBy(TenantName tenant, @Nullable NameRange range) {
        if (!boundary.owners().ownsTenantBesides(tenant)) {
            return false;
        }
        if (range == null) {
            // External users cannot be listed. Their operators log in at the home of the default tenant.
            return boundary.serves(TenantName.DEFAULT, null)
                    || operators().findAny().isPresent();
        }
        // This shard keeps a part of the tenant, so only a login that moves with the range loses anything.
        return operators()
                .flatMap(login -> ConsumerTracker.nearOf(login, tenant).stream())
                .anyMatch(range::contains);
    }

    /** Also returns the logins that move with another tenant than their own, which need two tenants whatever their roles. */
    private Stream<Credential> operators() {
        return credentials.allOf(TenantName.DEFAULT).stream()
                .filter(boundary::serves)
                .filter(login -> isOperator.test(login.secretId())
                        || !ShardBoundary.anchorOf(login).isDefault());
    }
}
