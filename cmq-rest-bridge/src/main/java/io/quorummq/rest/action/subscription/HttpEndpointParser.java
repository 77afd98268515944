/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.CmqError;
import java.net.URI;
import java.net.URISyntaxException;

/**
 * Validates the syntax of a subscription's HTTP endpoint. Whether the endpoint may be called is checked at delivery
 * time.
 */
final class HttpEndpointParser {
    private static final int LENGTH_MAX = 500;
    private static final String ALLOWED = "http://host:port/path or https://host:port/path";

    private HttpEndpointParser() {}

    /**
     * Parses an endpoint URL. Rejects whitespace (4510/10570), a URL that is too long or is not an HTTP URL
     * (4000/10500), and a URL without a host or with a password (4000/10630).
     */
    static URI parse(String endpoint) {
        if (endpoint.codePoints().anyMatch(c -> Character.isWhitespace(c) || Character.isSpaceChar(c))) {
            throw CmqError.ENDPOINT_HAS_BLANKS.because("endpoint", endpoint);
        }
        if (endpoint.length() > LENGTH_MAX) {
            throw CmqError.ENDPOINT_FORMAT.because(
                    "endpoint", endpoint.length() + " characters", "at most " + LENGTH_MAX);
        }
        if (!endpoint.regionMatches(true, 0, "http://", 0, 7) && !endpoint.regionMatches(true, 0, "https://", 0, 8)) {
            throw CmqError.ENDPOINT_FORMAT.because("endpoint", endpoint, ALLOWED);
        }
        try {
            var uri = new URI(endpoint);
            var authority = String.valueOf(uri.getRawAuthority());
            if (authority.contains("@")) {
                var host = authority.substring(authority.lastIndexOf('@') + 1).replaceFirst(":\\d*$", "");
                throw CmqError.ILLEGAL_ENDPOINT.because("endpoint", host, "no user and password before the host");
            }
            PushUrl.of(uri);
            return uri;
        } catch (URISyntaxException malformed) {
            // An example of a valid URL is more helpful than the parser's message.
            throw CmqError.ILLEGAL_ENDPOINT.because("endpoint", endpoint, ALLOWED);
        } catch (IllegalArgumentException unusable) {
            throw CmqError.ILLEGAL_ENDPOINT.because("endpoint", endpoint, String.valueOf(unusable.getMessage()));
        }
    }
}
