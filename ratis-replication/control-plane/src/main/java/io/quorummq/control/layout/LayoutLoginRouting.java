/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.core.artemis.gateway.LoginRouting;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.tenant.TenantName;
import java.util.UUID;

/** Tells the gateway which shard serves a login: that of the credential's target, or else its tenant's home. */
public final class LayoutLoginRouting implements LoginRouting {
    private final ReplicatedLayout layout;
    private final Credentials credentials;
    private final String nodeId;

    /**
     * Creates the routing.
     *
     * @param nodeId the Artemis node ID of shard 0
     */
    public LayoutLoginRouting(ReplicatedLayout layout, Credentials credentials, UUID nodeId) {
        this.layout = layout;
        this.credentials = credentials;
        this.nodeId = nodeId.toString();
    }

    @Override
    public int shardCount() {
        return layout.current().shardCount();
    }

    @Override
    public int shardOf(String user) {
        return credentials.find(user).map(layout.current()::shardServing).orElse(0);
    }

    @Override
    public int shardOf(TenantName tenant) {
        return layout.current().shardOf(tenant);
    }

    @Override
    public ExternalLogins externalLogins() {
        return credentials.externalLogins();
    }

    @Override
    public int defaultTenantShard() {
        return layout.current().shardOf(TenantName.DEFAULT);
    }

    @Override
    public String nodeId() {
        return nodeId;
    }

    @Override
    public boolean hasHashedPasswords() {
        return credentials.haveHashes();
    }
}
