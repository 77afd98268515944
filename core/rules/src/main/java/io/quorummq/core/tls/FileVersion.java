/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tls;

import io.quorummq.core.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/**
 * Identifies the content of a file, following symbolic links. Attributes alone would miss a file that is rewritten with
 * the same size and modification time, and change notifications miss swapped links and network file systems.
 */
record FileVersion(Path file, String fingerprint) {
    /** Limits the work for a long revocation list, whose issue date is at its start. */
    private static final int HASHED_BYTES_MAX = 256 << 10;

    static List<FileVersion> of(List<Path> files) {
        return files.stream()
                .map(file -> new FileVersion(file, fingerprint(file)))
                .toList();
    }

    private static String fingerprint(Path file) {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (!attributes.isRegularFile()) {
                return "not a regular file";
            }
            try (var in = Files.newInputStream(file)) {

                return attributes.size() + " " + attributes.lastModifiedTime() + " " + attributes.fileKey() + " "
                        + Digests.sha256Hex(in.readNBytes(HASHED_BYTES_MAX));
            }
        } catch (IOException unreadable) {
            return unreadable.getClass().getName();
        }
    }
}
