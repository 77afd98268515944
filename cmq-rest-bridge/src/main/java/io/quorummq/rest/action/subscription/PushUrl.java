/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.IDN;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/**
 * The URL of an endpoint in the ASCII form that is sent. Unlike {@link URI}, it supports host names with an underscore and
 * internationalized ones.
 *
 * @param port -1 for the default port of the scheme
 * @param pathAndQuery percent-encoded
 */
public record PushUrl(String scheme, String host, int port, String pathAndQuery) {
    private static final int PORT_MAX = 65_535;
    private static final Pattern PORT = Pattern.compile(":\\d*$");

    /** Sharp s, final sigma and the two joiners: Java implements IDNA 2003, which maps them to a different domain than IDNA 2008. */
    private static final Pattern AMBIGUOUS = Pattern.compile("[\\u00df\\u1e9e\\u03c2\\u200c\\u200d]");

    /**
     * Converts a URL. Throws {@link IllegalArgumentException} if the URL cannot be called, with a message that
     * describes what is allowed.
     */
    public static PushUrl of(URI url) {
        var authority = url.getRawAuthority();
        if (authority == null || url.getRawFragment() != null) {
            throw new IllegalArgumentException("a URL with a host and without a fragment");
        }
        var name = PORT.matcher(authority).replaceFirst("");
        var host = url.getHost() != null ? url.getHost() : asciiHost(name);
        var port = port(host, authority.substring(name.length()));
        if (host.contains("_") && url.getScheme().equalsIgnoreCase("https")) {
            throw new IllegalArgumentException("a host name without an underscore for https, as certificates require");
        }
        var query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
        return new PushUrl(url.getScheme(), host, port, percentEncoded(url.getRawPath() + query));
    }

    private static String asciiHost(String name) {
        if (AMBIGUOUS.matcher(name).find()) {
            throw new IllegalArgumentException("this host name in its ASCII form, which begins with xn--");
        }
        try {
            return IDN.toASCII(name);
        } catch (IllegalArgumentException e) {
            throw invalidHost(e);
        }
    }

    /** Returns the port. Also validates the host, treating an underscore as a letter. */
    private static int port(String host, String colonAndPort) {
        var strictHost = host.replace('_', 'x');
        URI server;
        try {
            server = new URI("//" + strictHost + colonAndPort).parseServerAuthority();
            if (!strictHost.equals(server.getHost())) {
                throw new URISyntaxException(host, "delimiter in a host name");
            }
        } catch (URISyntaxException e) {
            throw invalidHost(e);
        }
        if (server.getPort() == 0 || server.getPort() > PORT_MAX) {
            throw new IllegalArgumentException("a port from 1 to " + PORT_MAX);
        }
        return server.getPort();
    }

    private static IllegalArgumentException invalidHost(Exception cause) {
        return new IllegalArgumentException(
                "an IP address or a host name of letters, digits, hyphens and underscores, then an optional port",
                cause);
    }

    /**
     * Percent-encodes non-ASCII characters. {@link URI#toASCIIString} would also normalize the text, and so change the
     * resource that the URL identifies.
     */
    private static String percentEncoded(String text) {
        var ascii = new StringBuilder();
        for (var octet : text.getBytes(UTF_8)) {
            if (octet >= 0) {
                ascii.append((char) octet);
            } else {
                ascii.append("%%%02X".formatted(octet));
            }
        }
        return ascii.toString();
    }
}
