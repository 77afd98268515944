/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.core.credential.LoginRequest;
import io.quorummq.rest.api.Problem;
import io.quorummq.rest.api.ProblemType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The encrypted login of an external user, with which any node can ask the directory again. The browser keeps the text
 * in its cookie and the cluster keeps the key in the session, so neither of them alone has the password.
 */
record SealedLogin(String key, String text) {
    /** Keeps the whole cookie within the 4096 bytes that browsers store. */
    private static final int PLAINTEXT_BYTES_MAX = 2880;

    /** The plaintext is padded to a multiple of this, which hides the length of the password. */
    private static final int BLOCK_BYTES = 96;

    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    /** Encrypts a login with a new key. Throws {@link Problem} if it does not fit into a cookie. */
    static SealedLogin of(LoginRequest login, SecureRandom random) {
        var key = new byte[KEY_BYTES];
        random.nextBytes(key);
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeUTF(Objects.requireNonNullElse(login.user(), ""));
            out.writeUTF(Objects.requireNonNullElse(login.password(), ""));
            out.writeBoolean(!login.certificates().isEmpty());
            if (out.size() > PLAINTEXT_BYTES_MAX) {
                throw ProblemType.TOO_LARGE.because("The login has " + out.size()
                        + " bytes; allowed in the console: at most " + PLAINTEXT_BYTES_MAX);
            }
            var padded = Arrays.copyOf(bytes.toByteArray(), Math.ceilDiv(out.size(), BLOCK_BYTES) * BLOCK_BYTES);
            var encrypted = cipher(Cipher.ENCRYPT_MODE, key).doFinal(padded);
            return new SealedLogin(
                    HexFormat.of().formatHex(key),
                    Base64.getUrlEncoder().withoutPadding().encodeToString(encrypted));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("failed to encrypt a console login with AES-GCM", e);
        }
    }

    /**
     * Returns the login, or an empty result if the text was not encrypted with this key.
     *
     * @param certificates those of the current connection, which count only if the login was made with a certificate
     */
    Optional<LoginRequest> open(List<X509Certificate> certificates) {
        try {
            var encrypted = Base64.getUrlDecoder().decode(text);
            if (encrypted.length < BLOCK_BYTES) {
                return Optional.empty();
            }
            var plaintext =
                    cipher(Cipher.DECRYPT_MODE, HexFormat.of().parseHex(key)).doFinal(encrypted);
            var in = new DataInputStream(new ByteArrayInputStream(plaintext));
            var user = in.readUTF();
            var password = in.readUTF();
            return Optional.of(new LoginRequest(user, password, in.readBoolean() ? certificates : List.of(), null));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException altered) {
            return Optional.empty();
        }
    }

    /** The nonce can be constant, because each key encrypts only one text. */
    private static Cipher cipher(int mode, byte[] key) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, new byte[NONCE_BYTES]));
        return cipher;
    }

    /** Omits both parts, so that they cannot reach a log by accident. */
    @Override
    public String toString() {
        return "SealedLogin";
    }
}
