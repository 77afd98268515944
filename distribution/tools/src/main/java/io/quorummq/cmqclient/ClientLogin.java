/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.config.HostName;
import io.quorummq.core.credential.Credential;
import java.net.URI;
import java.util.Base64;

/**
 * The user name and password of a command. They may be those of an external user, which no {@link Credential} can hold.
 *
 * @param isFromInstance whether the command has taken the password from an instance directory
 */
public record ClientLogin(String user, String password, boolean isFromInstance) {
    public ClientLogin(String user, String password) {
        this(user, password, false);
    }

    public static ClientLogin of(Credential credential) {
        return new ClientLogin(credential.secretId(), credential.secretKey());
    }

    /** Returns whether a password for this endpoint would cross a network unencrypted. */
    public static boolean isExposedAt(URI endpoint) {
        return !"https".equals(endpoint.getScheme())
                && !new HostName(endpoint.getHost().replaceAll("[\\[\\]]", "")).isLoopback();
    }

    /** Returns the value of the header for HTTP Basic authentication. */
    public String authorization() {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    boolean canSign() {
        return Credential.canSign(user);
    }

    /** Omits the password, so that it cannot reach a log by accident. */
    @Override
    public String toString() {
        return user;
    }
}
