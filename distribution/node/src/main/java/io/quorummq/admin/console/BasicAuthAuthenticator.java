/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import java.util.Base64;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;

/**
 * Authenticates requests with HTTP Basic authentication, for clients that keep no session. It is accepted on the same
 * connections as the console and shares the console's login throttling.
 */
public record BasicAuthAuthenticator(ConsoleAuthenticator logins) {
    private static final String SCHEME = "Basic ";

    /**
     * Returns the credential that authenticates the request, or throws {@link ConsoleException} if authentication
     * fails.
     */
    public Credential authenticate(Request request) {
        var site = ConsoleRequestContext.of(request);
        if (!site.isPrivate()) {
            throw new ConsoleException(
                    HttpStatus.FORBIDDEN_403,
                    "Without TLS, logins are accepted only from the node's own machine, through"
                            + " localhost or 127.0.0.1. Use 'https-port' of AdminPlugin in broker.xml.");
        }
        var header = String.valueOf(request.getHeaders().get(HttpHeader.AUTHORIZATION));
        var login = header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? decode(header.substring(SCHEME.length()).strip())
                : "";
        var colon = login.indexOf(':');
        if (colon < 0) {
            throw authenticationRequired();
        }
        return logins.authenticate(
                login.substring(0, colon),
                login.substring(colon + 1),
                site.client().getHostAddress());
    }

    private static String decode(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), UTF_8);
        } catch (IllegalArgumentException notBase64) {
            throw authenticationRequired();
        }
    }

    private static ConsoleException authenticationRequired() {
        return new ConsoleException(
                HttpStatus.UNAUTHORIZED_401,
                "This page requires HTTP Basic authentication with a secretId and secretKey.");
    }
}
