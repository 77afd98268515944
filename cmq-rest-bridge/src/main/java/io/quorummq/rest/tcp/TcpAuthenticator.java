/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.tcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.CmqError;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.core.credential.SignatureMethod;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.Base64;

/**
 * Authenticates the first request of a TCP connection, which carries a signature over the client id and the secretId.
 */
public final class TcpAuthenticator {
    private final Credentials credentials;
    private final RejectionLog refusals;

    /**
     * Creates an authenticator.
     *
     * @param clock used to rate-limit the log lines about rejected logins
     */
    public TcpAuthenticator(Credentials credentials, InstantSource clock) {
        this.credentials = credentials;
        this.refusals = new RejectionLog("TCP login", clock);
    }

    /**
     * Verifies the login and returns the secretId together with the key that signed it. Throws error 4100 if
     * authentication fails.
     */
    Credential authenticate(ProtoReader auth, String from) {
        var id = auth.text(1);
        var credential = credentials.find(id).filter(Credential::canSign).orElseThrow(() -> {
            refusals.add(id, from, () -> "no credential with this id exists that can sign requests");
            return CmqError.SECRET_ID_UNKNOWN.because("SecretId", id);
        });
        for (var key : credential.plaintextKeys()) {
            var signature = SignatureMethod.named(auth.text(4)).mac(key.getBytes(UTF_8), auth.text(3) + id);
            // Reject a client id that contains '?'. Otherwise a signature could be replayed from an HTTP request whose
            // last parameter ends with the secretId.
            if (auth.text(3).indexOf('?') < 0
                    && MessageDigest.isEqual(
                            Base64.getEncoder().encode(signature), auth.text(2).getBytes(UTF_8))) {
                return new Credential(id, key);
            }
        }
        refusals.add(id, from, () -> "wrong signature");
        throw CmqError.AUTHENTICATION_FAILED.exception();
    }

    /** Returns whether the key that was used to log in is still valid. */
    boolean isStillValid(Credential login) {
        return credentials
                .find(login.secretId())
                .filter(now -> now.keys().contains(login.secretKey()))
                .isPresent();
    }
}
