/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.ExternalAccount;
import io.quorummq.core.credential.LoginRequest;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** Reads the login that an HTTP request presents: a Basic password, a Bearer token or a client certificate. */
public final class HttpLogins {
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";
    private static final int THROTTLED_NAME_CHARACTERS_MAX = 100;

    private HttpLogins() {}

    /** Returns the login, or an empty result if there is none or its Authorization header is malformed. */
    public static Optional<LoginRequest> read(HttpFields headers, List<X509Certificate> certificates) {
        var header = headers.get(HttpHeader.AUTHORIZATION);
        if (header == null) {
            return certificates.isEmpty() ? Optional.empty() : Optional.of(LoginRequest.ofCertificates(certificates));
        }
        var token = valueOf(BEARER, header);
        if (!token.isEmpty()) {
            return Optional.of(new LoginRequest(null, token, certificates, null));
        }
        var login = decode(valueOf(BASIC, header));
        var colon = login.indexOf(':');
        return colon <= 0
                ? Optional.empty()
                : Optional.of(
                        new LoginRequest(login.substring(0, colon), login.substring(colon + 1), certificates, null));
    }

    /**
     * Returns the name under which the failed logins of an external user are counted. A directory ignores letter case,
     * accents and spaces, so another spelling must not allow more guesses. No built-in credential has such a name.
     */
    public static String throttledName(String user) {
        var name = ExternalAccount.fold(user).toLowerCase(Locale.ROOT);
        return "external:" + name.substring(0, Math.min(name.length(), THROTTLED_NAME_CHARACTERS_MAX));
    }

    private static String valueOf(String scheme, String header) {
        return header.regionMatches(true, 0, scheme, 0, scheme.length())
                ? header.substring(scheme.length()).strip()
                : "";
    }

    private static String decode(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), UTF_8);
        } catch (IllegalArgumentException notBase64) {
            return "";
        }
    }
}
