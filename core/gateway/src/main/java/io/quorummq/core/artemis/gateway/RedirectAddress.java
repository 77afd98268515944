/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.util.NetUtil;
import io.quorummq.core.ConfigurationException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.TransportConfiguration;

/** The address at which all AMQP clients of an acceptor can reach it on this node. */
public record RedirectAddress(String host, int port) {
    public static final String OPTION = "amqpRedirectAddress";

    private static final Pattern FORMAT = Pattern.compile("(.{1,253}):([1-9][0-9]{0,4})");
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]*");
    private static final int PORT_MAX = 65_535;

    /**
     * Returns the address that the acceptor declares, if any.
     *
     * @throws ConfigurationException if it is invalid
     */
    public static Optional<RedirectAddress> of(TransportConfiguration acceptor) {
        var text = String.valueOf(acceptor.getCombinedParams().getOrDefault(OPTION, ""));
        if (text.isEmpty()) {
            return Optional.empty();
        }
        var parts = FORMAT.matcher(text);
        if (!parts.matches() || !isHost(parts.group(1)) || Integer.parseInt(parts.group(2)) > PORT_MAX) {
            throw new ConfigurationException("acceptor '" + acceptor.getName() + "': " + OPTION + " is '" + text
                    + "'; allowed: the host and port at which clients reach this node, such as mq1.example.com:5672");
        }
        return Optional.of(new RedirectAddress(parts.group(1), Integer.parseInt(parts.group(2))));
    }

    /** Returns whether the text names one host. An IPv6 address must be in brackets. */
    private static boolean isHost(String text) {
        var address = NetUtil.createInetAddressFromIpAddressString(text);
        return address == null
                ? HOST_NAME.matcher(text).matches()
                : !address.isAnyLocalAddress() && text.contains(":") == text.startsWith("[");
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
