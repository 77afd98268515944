/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a client presents in order to log in. An empty user name or password counts as missing.
 *
 * @param password the password or the bearer token, which Artemis' login modules do not tell apart
 * @param certificates the chain that the TLS handshake has verified, beginning with the client's own certificate
 * @param domain the {@code securityDomain} of the acceptor, or null for the domain that {@code bootstrap.xml} names
 */
public record LoginRequest(
        @Nullable String user,
        @Nullable String password,
        List<X509Certificate> certificates,
        @Nullable String domain) {
    private static final Pattern JWT = Pattern.compile("eyJ[\\w-]*+\\.[\\w-]*+\\.[\\w-]*+");

    public LoginRequest {
        certificates = List.copyOf(certificates);
        password = nullIfEmpty(password);
        domain = nullIfEmpty(domain);
        // After SASL EXTERNAL, Artemis reports the subject of the certificate as the user name.
        var isSubject = password == null
                && !certificates.isEmpty()
                && certificates.get(0).getSubjectX500Principal().getName().equals(user);
        user = isSubject ? null : nullIfEmpty(user);
    }

    public static LoginRequest ofPassword(String user, String password) {
        return new LoginRequest(user, password, List.of(), null);
    }

    public static LoginRequest ofCertificates(List<X509Certificate> chain) {
        return new LoginRequest(null, null, chain, null);
    }

    private static @Nullable String nullIfEmpty(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }

    /** Returns whether the password has the form of a JSON Web Token. */
    public boolean hasToken() {
        return password != null && JWT.matcher(password).matches();
    }

    /** Returns the name that the client claims, for the log. A token alone claims none. */
    public @Nullable String claimedName() {
        return user != null || certificates.isEmpty()
                ? user
                : certificates.get(0).getSubjectX500Principal().getName();
    }

    /** Omits the password, so that it cannot reach a log by accident. */
    @Override
    public String toString() {
        return "LoginRequest[" + claimedName() + "]";
    }
}
