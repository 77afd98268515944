/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;
import org.eclipse.jetty.util.InetAddressSet;

/**
 * A set of IP networks and individual IP addresses, such as {@code 10.0.0.0/8}, {@code 192.168.1.7} and
 * {@code fd00::/8}.
 */
public final class IpNetworkSet {
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final String IPV4 = OCTET + "(\\." + OCTET + "){3}";
    /** Matches IP literals only. Any other text could be a host name and would trigger a DNS lookup. */
    private static final Pattern LITERAL =
            Pattern.compile("(" + IPV4 + "|[0-9a-fA-F]*:[0-9a-fA-F:]*(" + IPV4 + ")?)(/\\d{1,3})?");

    private final InetAddressSet blocks = new InetAddressSet();

    /**
     * Parses the entries. Throws {@link IllegalArgumentException} for an entry that is neither an IP address nor a
     * network.
     */
    public IpNetworkSet(List<String> texts) {
        for (var text : texts) {
            if (!LITERAL.matcher(text).matches()) {
                throw new IllegalArgumentException(text + " is not an IP address or network");
            }
            blocks.add(text);
        }
    }

    public boolean contains(InetAddress address) {
        return blocks.test(address);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof IpNetworkSet networks && networks.blocks.equals(blocks);
    }

    @Override
    public int hashCode() {
        return blocks.hashCode();
    }

    @Override
    public String toString() {
        return String.join(",", blocks);
    }
}
