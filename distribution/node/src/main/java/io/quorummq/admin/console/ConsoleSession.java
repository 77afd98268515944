/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Digests;
import io.quorummq.core.credential.Credential;
import java.time.Instant;

/**
 * A console session as stored by the nodes. The browser holds a random token that reveals nothing about the key. The
 * nodes store only its hash, which cannot be used to log in.
 *
 * @param keyProof a hash of the token and the key, which identifies the key used to log in but can be checked only
 *     with the token; for an external user, a prefix and the key of the {@link SealedLogin} instead
 */
public record ConsoleSession(String id, String user, Instant end, String keyProof) {
    private static final int FIELDS = 4;
    private static final String EXTERNAL = "sealed:";

    static ConsoleSession of(String token, String user, String key, Instant end) {
        return new ConsoleSession(idOf(token), user, end, sha256(token + key));
    }

    static ConsoleSession ofExternal(String token, String user, SealedLogin login, Instant end) {
        return new ConsoleSession(idOf(token), user, end, EXTERNAL + login.key());
    }

    static String idOf(String token) {
        return sha256(token);
    }

    /** Parses the result of {@link #line}; throws {@link IllegalArgumentException} for any other input. */
    public static ConsoleSession parse(String line) {
        var fields = line.split(" ", -1);
        if (fields.length < FIELDS) {
            throw new IllegalArgumentException(
                    "a stored console session record has " + fields.length + " fields; expected: " + FIELDS);
        }
        return new ConsoleSession(fields[0], fields[1], Instant.ofEpochMilli(Long.parseLong(fields[2])), fields[3]);
    }

    /** Returns the stored form of this session. */
    public String line() {
        return String.join(" ", id, user, Long.toString(end.toEpochMilli()), keyProof);
    }

    public boolean isExpired(Instant now) {
        return !now.isBefore(end);
    }

    public boolean isExternal() {
        return keyProof.startsWith(EXTERNAL);
    }

    /** Returns the login of an external user, given the encrypted text from the browser's cookie. */
    SealedLogin sealedLogin(String text) {
        return new SealedLogin(keyProof.substring(EXTERNAL.length()), text);
    }

    boolean matchesKeyOf(Credential credential, String token) {
        return credential.keys().stream().anyMatch(key -> keyProof.equals(sha256(token + key)));
    }

    private static String sha256(String text) {
        return Digests.sha256Hex(text.getBytes(UTF_8));
    }
}
