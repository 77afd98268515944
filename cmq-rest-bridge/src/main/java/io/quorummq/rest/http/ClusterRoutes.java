/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import java.util.List;

/** Supplies the endpoints at which a client of the TCP protocol can reach the nodes of the cluster. */
public interface ClusterRoutes {
    /**
     * Returns the endpoints, each as {@code host:port}, for a client that addressed this node by the given host. The
     * list is empty if the client may be unable to reach the other nodes, or if there are none. Does not block.
     *
     * @param host a host name or an IP address, without brackets
     */
    List<String> forClientOf(String host);
}
