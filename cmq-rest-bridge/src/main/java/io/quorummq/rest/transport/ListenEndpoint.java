/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import java.net.URI;

/** An endpoint on which the server listens: a host and a port, with or without TLS. Port 0 selects any free port. */
public record ListenEndpoint(boolean tls, String host, int port) {
    /** Rejects a port that is out of range. */
    public ListenEndpoint {
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("port " + port + " is not between 0 and 65535");
        }
    }

    /** Parses either {@code host:port}, which means plain HTTP, or a URL without a path. */
    static ListenEndpoint parse(String text) {
        var uri = URI.create(text.contains("://") ? text : "http://" + text);
        var tls = "https".equals(uri.getScheme());
        if (uri.getHost() == null || !uri.getPath().isEmpty() || !(tls || "http".equals(uri.getScheme()))) {
            throw new IllegalArgumentException(
                    text + " is not a valid endpoint; allowed: host:port, http://host:port or https://host:port");
        }
        return new ListenEndpoint(tls, uri.getHost(), uri.getPort());
    }

    /** Returns the URL that a client uses for this endpoint, with the port that was actually bound. */
    public URI uri(int boundPort) {
        var literal = host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
        return URI.create((tls ? "https" : "http") + "://" + literal + ":" + boundPort);
    }
}
