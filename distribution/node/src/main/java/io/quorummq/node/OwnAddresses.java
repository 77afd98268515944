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

/** The addresses of the cluster's nodes: whoever may call those from here could pass their firewall. */
final class OwnAddresses implements Predicate<InetAddress> {
    private final Supplier<List<String>> hosts;

    /** @param hosts under which the nodes know each other */
    OwnAddresses(Supplier<List<String>> hosts) {
        this.hosts = hosts;
    }

    /** May wait for a name to be looked up. */
    @Override
    public boolean test(InetAddress address) {
        return isOfThisMachine(address) || hosts.get().stream().anyMatch(host -> has(host, address));
    }

    private static boolean isOfThisMachine(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            throw new UncheckedIOException("failed to list the network addresses of this machine", e);
        }
    }

    private static boolean has(String host, InetAddress address) {
        try {
            return List.of(InetAddress.getAllByName(host)).contains(address);
        } catch (UnknownHostException gone) {
            return false;
        }
    }
}
