/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.tenant.TenantName;

/** Tells a {@link Gateway} which shard serves a login. No method may block, because network threads call them. */
public interface LoginRouting {
    /** The maximum number of shards. */
    int SHARDS_MAX = 16;

    /** Returns the number of shards, which may grow. While it is 1, no login is read for routing. */
    int shardCount();

    /** Returns the shard that serves the user, or 0 if the user is unknown. */
    int shardOf(String user);

    /** Returns the home shard of a tenant, which serves its external users. */
    int shardOf(TenantName tenant);

    /** Returns the authenticator that tells the tenant of an external user. */
    ExternalLogins externalLogins();

    /** Returns the home shard of the default tenant, which gets all connections whose user is not read. */
    int defaultTenantShard();

    /** Returns the Artemis node id of shard 0, which core clients see as the node id of the cluster. */
    String nodeId();

    /** Returns whether any credential has only a hashed password, in which case AMQP clients are not offered SCRAM. */
    boolean hasHashedPasswords();

    /** Returns whether any login needs the password itself, which rules out SCRAM. */
    default boolean needsPasswords() {
        return hasHashedPasswords() || externalLogins().needsPasswords();
    }
}
