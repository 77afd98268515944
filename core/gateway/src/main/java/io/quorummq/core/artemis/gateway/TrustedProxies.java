/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import io.quorummq.core.ConfigurationException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.utils.ConfigurationHelper;

/** The source addresses from which an acceptor expects a header of the PROXY protocol. */
public final class TrustedProxies {
    /** The acceptor option that lists the addresses and CIDR ranges. */
    public static final String OPTION = "proxyProtocolTrustedSources";

    private final List<Range> ranges;

    private TrustedProxies(List<Range> ranges) {
        this.ranges = ranges;
    }

    /**
     * Returns the trusted sources, or empty if the acceptor does not enable the PROXY protocol.
     *
     * @throws ConfigurationException if the list is missing or invalid
     */
    public static Optional<TrustedProxies> of(TransportConfiguration acceptor) {
        if (!ConfigurationHelper.getBooleanProperty(
                TransportConstants.PROXY_PROTOCOL_ENABLED_PROP_NAME, false, acceptor.getParams())) {
            return Optional.empty();
        }
        var listed = acceptor.getCombinedParams().get(OPTION);
        if (listed == null) {
            throw new ConfigurationException("acceptor '" + acceptor.getName() + "': " + OPTION
                    + " is missing, so every client could claim any address; list the load balancers, such as"
                    + " 10.0.0.5,10.1.0.0/16");
        }
        var entries = List.of(listed.toString().split(",", -1));
        return Optional.of(new TrustedProxies(entries.stream()
                .map(entry -> Range.parse(entry.strip())
                        .orElseThrow(() -> new ConfigurationException("acceptor '" + acceptor.getName() + "': " + OPTION
                                + " contains '" + entry + "'; allowed: IP addresses and CIDR ranges separated by"
                                + " commas, such as 10.0.0.5,10.1.0.0/16")))
                .toList()));
    }

    public boolean include(InetAddress source) {
        return ranges.stream().anyMatch(range -> range.rule.matches(new InetSocketAddress(source, 0)));
    }

    /** Returns whether a range has all addresses of its IP version. */
    public boolean includeEverySource() {
        return ranges.stream().anyMatch(range -> range.prefixBits == 0);
    }

    private record Range(IpSubnetFilterRule rule, int prefixBits) {
        static Optional<Range> parse(String text) {
            var parts = text.split("/", 2);
            var address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
            if (address == null) {
                return Optional.empty();
            }
            try {
                var bits = parts.length > 1 ? Integer.parseInt(parts[1]) : address.getAddress().length * Byte.SIZE;
                return Optional.of(new Range(new IpSubnetFilterRule(address, bits, IpFilterRuleType.ACCEPT), bits));
            } catch (IllegalArgumentException invalidPrefix) {
                return Optional.empty();
            }
        }
    }
}
