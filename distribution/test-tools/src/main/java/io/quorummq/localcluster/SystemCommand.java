/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs a system program, such as {@code ip} or {@code mount}, and waits for it to exit. */
final class SystemCommand {
    /** The directories of administrative programs, which may be missing from the PATH of a service or a cron job. */
    private static final List<String> FURTHER = List.of("/usr/local/sbin", "/usr/sbin", "/sbin");

    private SystemCommand() {}

    /** Returns the path of the given program, if it is installed. */
    static Optional<Path> find(String name) {
        var path = System.getenv().getOrDefault("PATH", "");
        return Stream.concat(Arrays.stream(path.split(":", -1)), FURTHER.stream())
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Runs a program and returns its output. If it fails, throws an exception that contains the output. */
    static String run(String... words) throws IOException {
        return run(List.of(words));
    }

    static String run(List<String> words) throws IOException {
        var command = new ArrayList<>(words);
        command.set(0, find(words.get(0)).orElse(Path.of(words.get(0))).toString());
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var said = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        var exitCode = process.onExit().join().exitValue();
        if (exitCode != 0) {
            throw new IOException(String.join(" ", words) + ": exit code " + exitCode + ": " + said);
        }
        return said;
    }

    /** Runs a program and returns whether it succeeded. */
    static boolean succeeds(String... words) {
        try {
            run(words);
            return true;
        } catch (IOException cannot) {
            return false;
        }
    }
}
