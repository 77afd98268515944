/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.utils.ProxyProtocolUtil;
import org.jspecify.annotations.Nullable;

/**
 * What the gateway that accepted a connection knows about its client.
 *
 * @param address the client's address and port, from the PROXY header if there was one
 * @param destination the address and port that the client connected to
 * @param proxyVersion the version of the PROXY header, or null if there was none
 * @param tls the client's TLS session, or null for a plaintext connection
 */
public record ClientIdentity(
        String address,
        String destination,
        @Nullable String proxyVersion,
        @Nullable Tls tls) {
    private static final Pattern LOOPBACK = Pattern.compile("(127(\\.\\d{1,3}){3}|\\[?(0:){7}1]?):\\d{1,5}");

    /**
     * The result of a client's TLS handshake.
     *
     * @param serverName the host name that the client requested with SNI
     * @param certificates the client's verified certificate chain, which is empty if it presented none
     */
    public record Tls(
            String protocol, String cipherSuite, @Nullable String serverName, List<X509Certificate> certificates) {
        public Tls {
            certificates = List.copyOf(certificates);
        }
    }

    /** Returns the client's verified certificate chain, which is empty if it presented none. */
    public List<X509Certificate> certificates() {
        return tls == null ? List.of() : tls.certificates();
    }

    /** Returns whether the client has connected over loopback, with neither a proxy nor TLS. */
    boolean isPlainLoopback() {
        return tls == null && proxyVersion == null && LOOPBACK.matcher(address).matches();
    }

    /** Stores the addresses where Artemis looks for those of a proxied connection. */
    void setAddressesOf(Channel channel) {
        channel.attr(ProxyProtocolUtil.PROXY_PROTOCOL_SOURCE_ADDRESS).set(address);
        channel.attr(ProxyProtocolUtil.PROXY_PROTOCOL_DESTINATION_ADDRESS).set(destination);
        channel.attr(ProxyProtocolUtil.PROXY_PROTOCOL_VERSION).set(proxyVersion);
    }
}
