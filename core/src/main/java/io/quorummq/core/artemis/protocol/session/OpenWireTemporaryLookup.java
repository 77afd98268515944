/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import static io.quorummq.core.artemis.message.OpenWire.call;

import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for another shard's temporary destination before an OpenWire client sends to it. Artemis checks the permission first,
 * which a tenant's user has only for a destination that this shard knows to be the tenant's.
 */
public record OpenWireTemporaryLookup(ActiveMQServer server, RemoteEngine remote) {
    private static final Logger LOG = LoggerFactory.getLogger(OpenWireTemporaryLookup.class);

    /** Returns an interceptor for incoming commands, or empty if OpenWire is not installed. */
    public Optional<BaseInterceptor<?>> interceptor() {
        var owners = CredentialSecurityManager.of(server).owners();
        return OpenWire.interceptor((command, connection) -> {
            if (owners.hasRanges() && owners.isMultiTenant() && connection instanceof SecurityAuth client) {
                var kind = command.getClass().getSimpleName();
                var destination = kind.equals("ProducerInfo") || kind.endsWith("Message")
                        ? call(command, "getDestination")
                        : null;
                if (destination != null && (boolean) call(destination, "isTemporary")) {
                    lookUp(client, SimpleString.of((String) call(destination, "getPhysicalName")));
                }
            }
            return true;
        });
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
