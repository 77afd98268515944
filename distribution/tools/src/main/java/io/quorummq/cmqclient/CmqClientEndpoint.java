/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.net.URI;

/** The endpoint of a CMQ client, in the forms that a request and its signature need. */
record CmqClientEndpoint(URI uri, String host, String path) {
    private static final String DEFAULT_PATH = "/v2/index.php";

    /**
     * Creates an endpoint from a URL such as {@code http://127.0.0.1:8080}. CMQ's default path is used if the URL has
     * none.
     */
    static CmqClientEndpoint of(URI uri) {
        var scheme = uri.getScheme();
        var isHttp = "http".equals(scheme) || "https".equals(scheme);
        if (!isHttp || uri.getHost() == null || uri.getRawQuery() != null || uri.getRawFragment() != null) {
            throw new IllegalArgumentException(
                    "endpoint=" + uri + ", allowed: http://HOST[:PORT] or https://HOST[:PORT]");
        }
        var path = uri.getRawPath();
        return new CmqClientEndpoint(uri, hostHeader(uri), path == null || path.length() <= 1 ? DEFAULT_PATH : path);
    }

    /**
     * Returns the Host header exactly as it will be sent, since it is signed. The port is omitted if it is the scheme's
     * default.
     */
    static String hostHeader(URI uri) {
        int defaultPort = "https".equals(uri.getScheme()) ? 443 : 80;
        return uri.getPort() == -1 || uri.getPort() == defaultPort
                ? uri.getHost()
                : uri.getHost() + ":" + uri.getPort();
    }
}
