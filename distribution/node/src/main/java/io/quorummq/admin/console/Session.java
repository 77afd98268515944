/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;

/**
 * A login as the nodes keep it. The browser has a random token, which tells nothing of the key; the nodes have its hash, which logs
 * nobody in.
 *
 * @param keyProof tells who has the token by which key of the credential it was got
 */
public record Session(String id, String user, Instant end, String keyProof) {
    private static final int FIELDS = 4;

    static Session of(String token, String user, String key, Instant end) {
        return new Session(idOf(token), user, end, sha256(token + key));
    }

    static String idOf(String token) {
        return sha256(token);
    }

    /** Reads a {@link #line}; throws {@link IllegalArgumentException} for anything else. */
    public static Session parse(String line) {
        var fields = line.split(" ", -1);
        if (fields.length < FIELDS) {
            throw new IllegalArgumentException("session record has " + fields.length + " fields; expected: " + FIELDS);
        }
        return new Session(fields[0], fields[1], Instant.ofEpochMilli(Long.parseLong(fields[2])), fields[3]);
    }

    /** As it is stored. */
    public String line() {
        return String.join(" ", id, user, Long.toString(end.toEpochMilli()), keyProof);
    }

    public boolean isOver(Instant now) {
        return !now.isBefore(end);
    }

    boolean isByKeyOf(Credential credential, String token) {
        return credential.keys().stream().anyMatch(key -> keyProof.equals(sha256(token + key)));
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }
}
