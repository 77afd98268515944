/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Determines, based on the IANA registries, whether an IP address is public and therefore outside the operator's own
 * networks.
 */
final class PublicAddresses {
    private static final IpNetworkSet OTHERS = new IpNetworkSet(List.of(
            "0.0.0.0/8", // "this network"
            "10.0.0.0/8", // private
            "100.64.0.0/10", // carrier-grade NAT
            "127.0.0.0/8", // loopback
            "169.254.0.0/16", // link-local
            "172.16.0.0/12", // private
            "192.0.0.0/24", // protocols
            "192.0.2.0/24", // examples
            "192.88.99.0/24", // deprecated 6to4 relays
            "192.168.0.0/16", // private
            "198.18.0.0/15", // benchmarks
            "198.51.100.0/24", // examples
            "203.0.113.0/24", // examples
            "224.0.0.0/4", // multicast
            "240.0.0.0/4", // reserved
            "168.63.129.16", // Azure's platform service, reachable from each of its virtual machines
            "::/3", // loopback, mapped and private-use forms
            "2001::/23", // protocols
            "2001:db8::/32", // examples
            "3fff::/20", // examples
            "4000::/2", // reserved
            "8000::/1")); // reserved, private, link-local, multicast

    /** Maps the hexadecimal prefix of an IPv6 address to the byte offset of the IPv4 address embedded in it. */
    private static final Map<String, Integer> EMBEDDED =
            Map.of("00000000000000000000ffff", 12, "0064ff9b0000000000000000", 12, "2002", 2);

    private PublicAddresses() {}

    /**
     * Returns whether the address is public. An IPv6 address that embeds an IPv4 address is classified by the embedded
     * address.
     */
    static boolean isPublic(InetAddress address) {
        return !OTHERS.contains(effectiveAddress(address));
    }

    /** Returns the IPv4 address embedded in the given address, or the address itself if there is none. */
    static InetAddress effectiveAddress(InetAddress address) {
        if (!(address instanceof Inet6Address)) {
            return address;
        }
        var bytes = address.getAddress();
        var digits = HexFormat.of().formatHex(bytes);
        return EMBEDDED.entrySet().stream()
                .filter(form -> digits.startsWith(form.getKey()))
                .findFirst()
                .map(form -> ofBytes(Arrays.copyOfRange(bytes, form.getValue(), form.getValue() + 4)))
                .orElse(address);
    }

    private static InetAddress ofBytes(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(
                    "four bytes were not accepted as an IPv4 address"
                            + " while checking whether a push endpoint is public; this is an internal error",
                    e);
        }
    }
}
