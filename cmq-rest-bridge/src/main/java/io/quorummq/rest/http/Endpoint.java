/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import java.net.URI;

/** Where the server listens: plain or with TLS, on an address and a port (0: any free one). */
public record Endpoint(boolean tls, String host, int port) {
    /** Refuses what is no port. */
    public Endpoint {
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("port " + port + " is not between 0 and 65535");
        }
    }

    /** Of {@code host:port}, plain, or of a URL without a path. */
    static Endpoint parse(String text) {
        var uri = URI.create(text.contains("://") ? text : "http://" + text);
        var tls = "https".equals(uri.getScheme());
        if (uri.getHost() == null || !uri.getPath().isEmpty() || !(tls || "http".equals(uri.getScheme()))) {
            throw new IllegalArgumentException(text + " is not a valid endpoint");
        }
        return new Endpoint(tls, uri.getHost(), uri.getPort());
    }

    /** The endpoint as a client writes it, with the port that was really bound. */
    public URI uri(int boundPort) {
        var literal = host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
        return URI.create((tls ? "https" : "http") + "://" + literal + ":" + boundPort);
    }
}
