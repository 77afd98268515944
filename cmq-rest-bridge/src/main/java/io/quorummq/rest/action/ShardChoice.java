/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.tenant.TenantName;
import java.util.Optional;

/**
 * Decides which shard executes an action for a credential of the default tenant, which may be an operator. The requests
 * of all other credentials always go to the shard of their own tenant.
 */
public enum ShardChoice {
    /** The shard of the tenant that the caller acts for. */
    ACTING_TENANT {
        @Override
        public Optional<TenantName> tenant(RequestParams params) {
            return named(params, "tenant");
        }
    },
    /** The shard of the tenant that the action changes. */
    NAMED_TENANT {
        @Override
        public Optional<TenantName> tenant(RequestParams params) {
            return named(params, "tenantName");
        }
    },
    /** Shard 0, which has a record of every tenant. */
    METADATA {
        @Override
        public Optional<TenantName> tenant(RequestParams params) {
            return Optional.empty();
        }
    };

    /** Returns the tenant whose shard executes the request, or empty for shard 0. */
    public abstract Optional<TenantName> tenant(RequestParams params);

    /** An invalid name is left for the default tenant's shard to reject. */
    private static Optional<TenantName> named(RequestParams params, String parameter) {
        return params.text(parameter)
                .filter(TenantName::isValid)
                .map(TenantName::new)
                .or(() -> Optional.of(TenantName.DEFAULT));
    }
}
