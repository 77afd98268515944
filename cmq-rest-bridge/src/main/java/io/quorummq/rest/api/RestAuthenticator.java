/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.PasswordVerifier;
import io.quorummq.core.credential.RejectionLog;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** Authenticates the requests of the REST API with HTTP Basic authentication. */
final class RestAuthenticator {
    private static final String SCHEME = "Basic ";

    /** Longer than the id of any credential. */
    private static final int USER_CHARACTERS_MAX = 129;

    private final Credentials credentials;
    private final boolean allowsPlaintext;
    private final PasswordVerifier passwords;
    private final FailedLogins failedLogins;
    private final RejectionLog rejections;

    RestAuthenticator(Credentials credentials, boolean allowsPlaintext, InstantSource clock, SecureRandom random) {
        this.credentials = credentials;
        this.allowsPlaintext = allowsPlaintext;
        this.passwords = new PasswordVerifier(random);
        this.failedLogins = new FailedLogins(clock);
        this.rejections = new RejectionLog("REST API login", clock);
    }

    /** Returns the id of the request's credential, or throws a {@link Problem}. */
    String authenticate(HttpFields headers, InetAddress client, boolean isTls) {
        // These checks come first, so that no browser asks for a key that would then be exposed.
        CrossSiteGuard.check(headers);
        if (!isTls && !allowsPlaintext && !client.isLoopbackAddress()) {
            throw ProblemType.TLS_REQUIRED.because("Without TLS, the REST API accepts requests only from the node's"
                    + " own machine. Use 'https-port' of CmqBridge in broker.xml, or set 'rest-allow-plaintext'.");
        }
        var login = login(headers);
        var colon = login.indexOf(':');
        if (colon <= 0) {
            throw ProblemType.UNAUTHENTICATED.because(
                    "Use HTTP Basic authentication with a secretId as user name and its secretKey as password.");
        }
        var user = login.substring(0, Math.min(colon, USER_CHARACTERS_MAX));
        verify(user, login.substring(colon + 1), client);
        return user;
    }

    private static String login(HttpFields headers) {
        var header = String.valueOf(headers.get(HttpHeader.AUTHORIZATION));
        if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return "";
        }
        try {
            return new String(
                    Base64.getDecoder().decode(header.substring(SCHEME.length()).strip()), UTF_8);
        } catch (IllegalArgumentException notBase64) {
            return "";
        }
    }

    /** The error does not reveal whether the user exists; the log does. */
    private void verify(String user, String password, InetAddress client) {
        if (!failedLogins.allows(client, user, password)) {
            throw tooManyFailures(user, client);
        }
        var keys = credentials.find(user).map(Credential::keys).orElse(List.of());
        if (keys.stream().anyMatch(key -> passwords.matches(key, password))) {
            return;
        }
        if (failedLogins.failed(client, user, password, !keys.isEmpty())) {
            throw tooManyFailures(user, client);
        }
        rejections.add(
                user,
                client.getHostAddress(),
                () -> keys.isEmpty() ? "there is no such credential" : "the key is wrong");
        throw ProblemType.UNAUTHENTICATED.because("The secretId or the secretKey is wrong.");
    }

    private Problem tooManyFailures(String user, InetAddress client) {
        rejections.addOnce(user, client.getHostAddress(), "too many failed logins");
        return ProblemType.TOO_MANY_FAILED_LOGINS.because("Check the credential, and try again in a minute.");
    }
}
