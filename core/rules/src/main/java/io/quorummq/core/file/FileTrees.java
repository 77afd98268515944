/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

/** Operations on a directory with everything in it. */
public final class FileTrees {
    private FileTrees() {}

    /** Deletes a directory and its contents, if it exists. Symbolic links are not followed. */
    public static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (var paths = Files.walk(directory)) {
                for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }
}
