/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The wall clock of one test node, which can be moved forward and backward with libfaketime while the node runs. The
 * monotonic clock is not affected.
 */
public final class NodeClock {
    /** The process rereads the offset once per second. */
    private static final Duration SEEN_AFTER_MAX = Duration.ofSeconds(1);

    private final Path file;

    NodeClock(Path file) throws IOException {
        this.file = file;
        set(Duration.ZERO);
    }

    static Optional<String> missing() {
        return library().isPresent() ? Optional.empty() : Optional.of("the package libfaketime is not installed");
    }

    private static Optional<Path> library() {
        try (var directories = Files.newDirectoryStream(Path.of("/usr/lib"))) {
            for (var directory : directories) {
                var library = directory.resolve("faketime").resolve("libfaketime.so.1");
                if (Files.exists(library)) {
                    return Optional.of(library);
                }
            }
            return Optional.empty();
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }

    /** Returns the environment variables that make a process use this clock. */
    Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD",
                library().orElseThrow().toString(),
                "FAKETIME_TIMESTAMP_FILE",
                file.toString(),
                "FAKETIME_CACHE_DURATION",
                Long.toString(SEEN_AFTER_MAX.toSeconds()),
                "FAKETIME_DONT_FAKE_MONOTONIC",
                "1",
                // If this fix is enabled, timed waits in Java return immediately.
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0",
                "NO_FAKE_STAT",
                "1");
    }

    /** Sets how far the node's clock is ahead of the machine's. The change takes effect after a short delay. */
    public void set(Duration ahead) throws IOException {
        var next = file.resolveSibling(file.getFileName() + ".next");
        Files.writeString(next, "%+d".formatted(ahead.toSeconds()));
        Files.move(next, file, ATOMIC_MOVE);
    }
}
