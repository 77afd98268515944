/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.util.UUID;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a cluster member and the endpoint of its relay port.
 *
 * @param nodeId the name by which the leader knows the connections that this node relays
 * @param clusterId the secret that all members share
 * @param port the port to listen on, or 0 for a free one
 * @param tls supplies the context for mutual TLS between nodes, or is null if the cluster has no node certificates, in
 *     which case only loopback addresses are used. It is called on a network thread for each connection, and should
 *     return the same context until the certificates change, so that TLS sessions are resumed.
 */
public record RelaySettings(
        String nodeId,
        UUID clusterId,
        String host,
        int port,
        @Nullable Supplier<SSLContext> tls) {
    /** Omits the cluster id. */
    @Override
    public String toString() {
        return "RelaySettings[" + nodeId + " at " + host + ":" + port + "]";
    }
}
