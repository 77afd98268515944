/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * A small text file that is replaced atomically: after a power failure, it holds either the old text or all of the new
 * text. Only its owner may read it.
 */
public record DurableFile(Path path) implements DurableText {
    private static final long BYTES_MAX = 8 << 20;

    public DurableFile {
        path = path.toAbsolutePath();
    }

    @Override
    public Optional<String> read() {
        try {
            if (Files.size(path) > BYTES_MAX) {
                throw new ConfigurationException(
                        path + " is larger than " + BYTES_MAX + " bytes, the limit for this file; it may be damaged");
            }
            return Optional.of(TextFile.read(path));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (CharacterCodingException e) {
            throw new ConfigurationException(path + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + path + ": " + e, e);
        }
    }

    public boolean exists() {
        return Files.exists(path);
    }

    @Override
    public void write(String text) {
        try {
            SyncedFiles.replaceShared(directory(), String.valueOf(path.getFileName()), text.getBytes(UTF_8));
            SyncedFiles.syncDirectory(directory());
        } catch (IOException e) {
            throw new ConfigurationException("cannot write " + path + ": " + e, e);
        }
    }

    /** Deletes the file durably. Does nothing if the file does not exist. */
    public void delete() {
        try {
            if (Files.deleteIfExists(path)) {
                SyncedFiles.syncDirectory(directory());
            }
        } catch (IOException e) {
            throw new ConfigurationException("cannot delete " + path + ": " + e, e);
        }
    }

    private Path directory() {
        return Objects.requireNonNull(path.getParent(), "the absolute path of a file must have a parent");
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
