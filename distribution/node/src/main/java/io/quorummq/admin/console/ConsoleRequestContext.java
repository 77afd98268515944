/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.core.TrialMode;
import io.quorummq.rest.api.ProblemType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a browser connected to the console, and checks whether the console may be served over that connection.
 *
 * @param host the value of the Host header
 */
public record ConsoleRequestContext(boolean isTls, InetAddress client, String host) {
    /**
     * Matches loopback host names. Names are never resolved, because a name that a third party's DNS points at this
     * machine must not be trusted (DNS rebinding).
     */
    private static final Pattern LOOPBACK = Pattern.compile("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");

    public static ConsoleRequestContext of(Request request) {
        var connection = request.getConnectionMetaData();
        // Check the connection itself, because a client can claim any scheme in the request line.
        var isTls = connection.getConnection().getEndPoint().isSecure();
        return new ConsoleRequestContext(
                isTls,
                ((InetSocketAddress) connection.getRemoteSocketAddress()).getAddress(),
                Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.HOST), ""));
    }

    /**
     * Returns whether the connection uses TLS or loopback, so that keys and messages never cross a network in
     * plaintext.
     */
    boolean isPrivate() {
        return isTls || isLocal();
    }

    /** Returns whether the client is on this machine and has asked for a loopback name, unlike a typical proxy. */
    public boolean isLocal() {
        // A port that a container publishes on its host's loopback is reached from the address of a gateway.
        return (client.isLoopbackAddress() || TrialMode.isEnabled())
                && LOOPBACK.matcher(host).matches();
    }

    void requirePrivate() {
        if (!isPrivate()) {
            throw ProblemType.TLS_REQUIRED.because(
                    "Without TLS, the console is available only from the node's own machine, through"
                            + " localhost or 127.0.0.1. Use its HTTPS port ('https-port', 'key-store' and"
                            + " 'key-store-password' of AdminPlugin in broker.xml), or a tunnel such as 'ssh -L'. To try it in a"
                            + " container on your own machine, set " + TrialMode.VARIABLE + "=true and use localhost.");
        }
    }

    /**
     * Rejects cross-origin requests. SameSite is not sufficient, because cookies treat other ports and sibling domains
     * as the same site.
     */
    void requireSameOrigin(@Nullable String origin) {
        var own = (isTls ? "https://" : "http://") + host;
        if (!own.equalsIgnoreCase(origin)) {
            throw ProblemType.CROSS_SITE_REQUEST.because(
                    "The request's Origin is " + (origin == null ? "missing" : origin) + "; allowed: " + own);
        }
    }
}
