/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.PluginProperties;
import java.util.Optional;

/**
 * The settings for outbound push requests.
 *
 * @param allowedNetworks the networks that endpoints may be in, in addition to public addresses
 */
public record PushSettings(IpNetworkSet allowedNetworks, Optional<PushProxy> proxy) {
    private static final String PROXY = "push-proxy";

    /** Reads the properties whose keys begin with {@code push-}. */
    public static PushSettings of(PluginProperties read) {
        var bypassed = networks(read, "push-proxy-bypass-networks");
        var proxy = read.text(PROXY)
                .map(
                        url -> PushProxy.parse(url, bypassed)
                                .orElseThrow(
                                        () -> new ConfigurationException(
                                                read.invalidValueMessage(
                                                        PROXY,
                                                        url.replaceFirst("(?s).*@", "***@"),
                                                        "http://host:port or http://user:password@host:port, with a percent-encoded password"))));
        return new PushSettings(networks(read, "push-allowed-networks"), proxy);
    }

    private static IpNetworkSet networks(PluginProperties read, String key) {
        var networks = read.list(key);
        try {
            return new IpNetworkSet(networks);
        } catch (IllegalArgumentException e) {
            var allowed = "addresses and networks such as 192.168.1.7, 10.0.0.0/8, fd00::/8";
            throw new ConfigurationException(read.invalidValueMessage(key, String.join(",", networks), allowed), e);
        }
    }
}
