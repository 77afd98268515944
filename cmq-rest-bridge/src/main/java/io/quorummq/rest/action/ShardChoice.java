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
        Optional<String> named(RequestParams params) {
            return params.text("tenant");
        }
    },
    /** The shard of the tenant that the action changes. */
    NAMED_TENANT {
        @Override
        Optional<String> named(RequestParams params) {
            return params.text("tenantName");
        }
    },
    /** Shard 0, which has a record of every tenant. */
    METADATA {
        @Override
        Optional<String> named(RequestParams params) {
            return Optional.empty();
        }
    };

    abstract Optional<String> named(RequestParams params);

    /** Returns the tenant whose shard executes the request. An invalid name is left for shard 0 to reject. */
    public TenantName tenant(RequestParams params) {
        return named(params).filter(TenantName::isValid).map(TenantName::new).orElse(TenantName.DEFAULT);
    }
}
