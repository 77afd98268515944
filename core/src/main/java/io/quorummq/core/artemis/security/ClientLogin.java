/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.PasswordVerifier;
import io.quorummq.core.credential.StoredKeys;
import java.util.Objects;
import java.util.Optional;
import javax.security.auth.Subject;
import org.jspecify.annotations.Nullable;

/**
 * Records the credential and the key with which a client logged in. It is attached to the subject of the connection.
 */
final class ClientLogin {
    private final Credential credential;
    private final @Nullable String remoteAddress;
    /** Null after a SCRAM login, which never transmits the password. */
    private final @Nullable String password;

    private volatile String key;

    private ClientLogin(Credential credential, String key, @Nullable String password, @Nullable String remoteAddress) {
        this.credential = credential;
        this.key = key;
        this.password = password;
        this.remoteAddress = remoteAddress;
    }

    static ClientLogin byPassword(Credential credential, String key, String password, @Nullable String remoteAddress) {
        return new ClientLogin(credential, key, password, remoteAddress);
    }

    /**
     * Creates a SCRAM login, which is valid only once the exchange has succeeded. It uses the given key unless
     * {@link #setKey another key} turns out to match.
     */
    static ClientLogin byScram(Credential credential, String key, @Nullable String remoteAddress) {
        return new ClientLogin(credential, key, null, remoteAddress);
    }

    /** Creates a login without a key, for a user that a directory or another shard has authenticated. */
    static ClientLogin ofExternal(Credential credential, @Nullable String remoteAddress) {
        return new ClientLogin(credential, "", null, remoteAddress);
    }

    /** Returns a copy of this login for the updated credential. */
    ClientLogin with(Credential changed) {
        return new ClientLogin(changed, key, password, remoteAddress);
    }

    /** Returns the login attached to the subject, or null if the subject is not that of a client. */
    static @Nullable ClientLogin of(@Nullable Subject subject) {
        if (subject != null) {
            for (var one : subject.getPublicCredentials()) {
                if (one instanceof ClientLogin login) {
                    return login;
                }
            }
        }
        return null;
    }

    /** Returns whether the current version of the credential still has this login's key and all of its former roles. */
    boolean isStillValidFor(Credential now, PasswordVerifier passwords) {
        return isKeyOf(now, passwords) && now.allowsAllOf(credential);
    }

    void setKey(String otherKey) {
        key = otherKey;
    }

    Credential credential() {
        return credential;
    }

    /**
     * Returns whether the request repeats this login. It must use the same credential and the same password (none after
     * SCRAM), and the credential must still have the key.
     */
    boolean isRepeated(Credential now, @Nullable String given, PasswordVerifier passwords) {
        return credential.secretId().equals(now.secretId())
                && Objects.equals(password, given)
                && isKeyOf(now, passwords);
    }

    /** A connection stays open when an upgrade replaces its key with the key's verifier. */
    private boolean isKeyOf(Credential now, PasswordVerifier passwords) {
        var own = key;
        if (now.keys().contains(own)) {
            return true;
        }
        var verifier = StoredKeys.isPlaintext(own) ? passwords.matchingKey(now.keys(), own) : Optional.<String>empty();
        verifier.ifPresent(this::setKey);
        return verifier.isPresent();
    }

    boolean isByScram() {
        return password == null;
    }

    @Nullable
    String remoteAddress() {
        return remoteAddress;
    }
}
