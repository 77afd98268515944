/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * How a browser has reached the console, and whether it is served that way.
 *
 * @param host the Host header
 */
record Site(boolean isTls, InetAddress client, String host) {
    /** Never looked up: a name that somebody else's DNS points at this machine is not this site. */
    private static final Pattern LOOPBACK = Pattern.compile("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");

    static Site of(Request request) {
        var connection = request.getConnectionMetaData();
        // Of the connection: a request can claim any scheme in its first line.
        var isTls = connection.getConnection().getEndPoint().isSecure();
        return new Site(
                isTls,
                ((InetSocketAddress) connection.getRemoteSocketAddress()).getAddress(),
                Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.HOST), ""));
    }

    /** Keys and messages do not cross a network in the clear. With TLS, Jetty holds the host against the certificate. */
    boolean isPrivate() {
        return isTls || (client.isLoopbackAddress() && LOOPBACK.matcher(host).matches());
    }

    void requirePrivate() {
        if (!isPrivate()) {
            throw new ConsoleException(
                    HttpStatus.FORBIDDEN_403,
                    "Without TLS, the console is available only from the node's own machine, through"
                            + " localhost or 127.0.0.1. Use its HTTPS port ('https-port', 'key-store' and"
                            + " 'key-store-password' of AdminPlugin in broker.xml), or a tunnel such as 'ssh -L'.");
        }
    }

    /** SameSite is not enough: to a cookie, other ports and sibling domains are the same site. */
    void requireOwn(@Nullable String origin) {
        var own = (isTls ? "https://" : "http://") + host;
        if (!own.equalsIgnoreCase(origin)) {
            throw new ConsoleException(
                    HttpStatus.FORBIDDEN_403,
                    "The request's Origin is " + (origin == null ? "missing" : origin) + "; allowed: " + own);
        }
    }
}
