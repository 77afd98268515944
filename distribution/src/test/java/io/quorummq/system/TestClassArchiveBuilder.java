/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * Builds the class-data archive, which the launcher creates on demand. Without it, each of the hundreds of test nodes
 * needs twice the CPU time to start.
 */
final class TestClassArchiveBuilder {
    private TestClassArchiveBuilder() {}

    /** Builds the archive if it does not exist, and waits if another process is building it. */
    static synchronized void buildFor(Path installation) {
        try {
            var process = new ProcessBuilder(
                            installation.resolve("bin/quorummq").toString(), "class-archive")
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            if (process.waitFor() != 0) {
                throw new IllegalStateException("no class-data archive was made: exit code " + process.exitValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the class-data archive was made", e);
        }
    }
}
