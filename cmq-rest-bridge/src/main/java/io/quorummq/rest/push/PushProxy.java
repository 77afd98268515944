/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.rest.action.subscription.PushUrl;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Base64;
import java.util.Optional;

/**
 * The outbound HTTP proxy for push requests.
 *
 * @param authorization the value of the {@code Proxy-Authorization} header
 * @param bypassed the networks that are reached directly, without the proxy
 */
public record PushProxy(String host, int port, Optional<String> authorization, IpNetworkSet bypassed) {
    /** Parses {@code http://[user:password@]host:port}. Returns an empty result for any other text. */
    public static Optional<PushProxy> parse(String text, IpNetworkSet bypassed) {
        try {
            var given = new URI(text);
            var authority = given.getRawAuthority();
            if (!"http".equalsIgnoreCase(given.getScheme()) || authority == null) {
                return Optional.empty();
            }
            // URI does not split an authority whose host has an underscore.
            var at = authority.lastIndexOf('@');
            var url = PushUrl.of(new URI("http://" + text.substring("http://".length() + at + 1)));
            if (url.port() < 0 || url.pathAndQuery().length() > 1) {
                return Optional.empty();
            }
            var authorization = at < 0 ? Optional.<String>empty() : Optional.of(basic(given.getAuthority()));
            return Optional.of(new PushProxy(url.host(), url.port(), authorization, bypassed));
        } catch (URISyntaxException | IllegalArgumentException malformed) {
            return Optional.empty(); // The exception's message would reveal the password.
        }
    }

    private static String basic(String decodedAuthority) {
        var credentials = decodedAuthority.substring(0, decodedAuthority.lastIndexOf('@'));
        return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
    }

    /** Returns the host and port, without the credentials. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
