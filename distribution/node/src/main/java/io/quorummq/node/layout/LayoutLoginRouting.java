/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.layout;

import io.quorummq.core.artemis.gateway.LoginRouting;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.TenantName;
import java.util.UUID;

/** Tells the gateway which shard serves a login: the one to which the layout assigns the credential's tenant. */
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
        return credentials
                .find(user)
                .map(Credential::tenant)
                .map(layout.current()::shardOf)
                .orElse(0);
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
