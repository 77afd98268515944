/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tests whether an IP address belongs to a node of the cluster. A user who could make this node send requests, such as
 * webhook pushes, to such an address could bypass the nodes' firewall.
 */
final class ClusterAddressMatcher implements Predicate<InetAddress> {
    private final Supplier<List<String>> hosts;

    /**
     * Creates the predicate.
     *
     * @param hosts supplies the host names by which the nodes know each other
     */
    ClusterAddressMatcher(Supplier<List<String>> hosts) {
        this.hosts = hosts;
    }

    /** Returns whether the address belongs to a node. This may block on a DNS lookup. */
    @Override
    public boolean test(InetAddress address) {
        return isLocalAddress(address) || hosts.get().stream().anyMatch(host -> resolvesTo(host, address));
    }

    private static boolean isLocalAddress(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            throw new UncheckedIOException(
                    "failed to list the network addresses of this machine,"
                            + " which are needed to check that a push endpoint is not a node of the cluster",
                    e);
        }
    }

    private static boolean resolvesTo(String host, InetAddress address) {
        try {
            return List.of(InetAddress.getAllByName(host)).contains(address);
        } catch (UnknownHostException gone) {
            return false;
        }
    }
}
