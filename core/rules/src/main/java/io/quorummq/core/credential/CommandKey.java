/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.file.DurableFile;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * The password with which the commands in an instance directory act as a built-in user whose key is stored only as a hash.
 * Only the HTTP API of that node accepts it, and it is never replicated. It grants nothing new, because the directory also
 * opens the peer port, through which users are managed.
 */
public record CommandKey(String value) {
    /** Returns the key in the file, if there is one. */
    public static Optional<CommandKey> read(DurableFile file) {
        return file.read().map(String::strip).filter(text -> !text.isEmpty()).map(CommandKey::new);
    }

    /** Reads the key, or stores a new one. It survives restarts, because a running command does too. */
    public static CommandKey readOrCreate(DurableFile file, SecureRandom random) {
        return read(file).orElseGet(() -> {
            var created = new CommandKey(Credential.generate(random).secretKey());
            file.write(created.value + "\n");
            return created;
        });
    }

    public boolean matches(String password) {
        return MessageDigest.isEqual(value.getBytes(UTF_8), password.getBytes(UTF_8));
    }

    /** Omits the key, so that it cannot reach a log by accident. */
    @Override
    public String toString() {
        return "CommandKey";
    }
}
