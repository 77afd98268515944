/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.TenantResolver;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.ProducerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for another shard's temporary destination before an OpenWire client sends to it. Artemis checks the permission first,
 * which a tenant's user has only for a destination that this shard knows to be the tenant's.
 */
record OpenWireTemporaryLookup(ActiveMQServer server, RemoteEngine remote) implements OpenWireInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(OpenWireTemporaryLookup.class);

    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        var destination = command instanceof ProducerInfo producer
                ? producer.getDestination()
                : command instanceof Message send ? send.getDestination() : null;
        if (destination != null && destination.isTemporary()) {
            var owners = CredentialSecurityManager.of(server).owners();
            if (owners.hasRanges() && owners.isMultiTenant()) {
                lookUp((SecurityAuth) connection, SimpleString.of(destination.getPhysicalName()));
            }
        }
        return true;
    }

    private void lookUp(SecurityAuth client, SimpleString name) {
        var isUnknown = TenantResolver.isGeneratedName(name.toString()) && server.getAddressInfo(name) == null;
        var others =
                isUnknown ? remote.namesOf(client).filter(RemoteNames::mayWait).orElse(null) : null;
        try {
            if (others != null) {
                others.findTemporary(name);
            }
        } catch (Exception e) {
            LOG.debug("Failed to look for temporary destination {}; the send will fail", name, e);
        }
    }
}
