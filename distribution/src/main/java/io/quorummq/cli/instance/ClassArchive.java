/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileTrees;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Builds one class-data archive in a separate JVM. The launcher passes the archive's file, class path and JVM options
 * in system properties, because it must use the same ones later. The archive of a node is an ahead-of-time cache, whose
 * classes are also linked.
 */
final class ClassArchive {
    private final Path app = InstallationDirectory.ofThisProcess().directory();
    private final boolean isForClients;
    private final PrintWriter err;
    private final Path file;
    private final Path part;

    ClassArchive(boolean isForClients, PrintWriter err) {
        this.isForClients = isForClients;
        this.err = err;
        this.file = Path.of(setting("file"));
        this.part = Path.of(file + ".part-" + ProcessHandle.current().pid());
    }

    /** Builds the archive unless it exists, and returns its path. Waits if another process is building it. */
    Path build() throws IOException, InterruptedException {
        if (isEmpty(file)) {
            var directory = file.resolveSibling("");
            if (!Files.isWritable(directory)) {
                throw new ConfigurationException("cannot write to " + app.resolve("lib") + ", nor to " + directory);
            }
            try (var lock = FileChannel.open(directory.resolve(".classes.lock"), CREATE, WRITE)) {
                lock.lock();
                if (isEmpty(file)) {
                    deleteSiblings("classes-*.jsa.part-*");
                    dump();
                    // Delete the archives of earlier jars, which take up to 120 MB each.
                    deleteSiblings(file.getFileName().toString().replaceFirst("\\d+\\.jsa$", "*.jsa"));
                    Files.move(part, file, ATOMIC_MOVE);
                }
            }
        }
        return file;
    }

    private void dump() throws IOException, InterruptedException {
        var scratch = Files.createTempDirectory("quorummq-archive-");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(scratch), "class-archive-cleanup"));
        if (isForClients) {
            var classes = scratch.resolve("classes");
            java(scratch, "-XX:DumpLoadedClassList=" + classes, "io.quorummq.Rehearsal");
            java(scratch, "-Xshare:dump", "-XX:SharedClassListFile=" + classes, "-XX:SharedArchiveFile=" + part);
        } else {
            // With profiles from this run, a node would never optimize a method that the run's simple compiler has
            // compiled.
            java(
                    scratch,
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-AOTRecordTraining",
                    "-XX:AOTCacheOutput=" + part,
                    "io.quorummq.Main",
                    "demo",
                    "--nodes",
                    "1");
        }
        if (isEmpty(part)) {
            throw failure(scratch);
        }
    }

    private void java(Path scratch, String... arguments) throws IOException, InterruptedException {
        // If the machine runs out of memory, the kernel should kill this JVM rather than a node.
        var command = new ArrayList<>(
                List.of("/bin/sh", "-c", "{ echo 1000 >/proc/$$/oom_score_adj; } 2>/dev/null; exec \"$@\"", "sh"));
        command.add(property("archive.java"));
        command.addAll(List.of(setting("options").strip().split("\\s+", -1)));
        command.addAll(List.of("-Xlog:disable", "-Xmx256m", "-Djava.io.tmpdir=" + scratch, "-Dquorummq.app=" + app));
        command.addAll(List.of("-cp", setting("path")));
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(scratch.resolve("output").toFile())
                .start();
        process.getOutputStream().close();
        if (process.waitFor() != 0) {
            throw failure(scratch);
        }
    }

    private IllegalStateException failure(Path scratch) throws IOException {
        err.print(new String(Files.readAllBytes(scratch.resolve("output")), Charset.defaultCharset()));
        return new IllegalStateException("failed to build the class-data archive");
    }

    private void cleanUp(Path scratch) {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        try {
            deleteSiblings(part.getFileName() + "{,.config}");
            FileTrees.delete(scratch);
        } catch (IOException e) {
            err.println("quorummq: failed to delete the temporary files of " + file + ": " + e);
        }
    }

    private void deleteSiblings(String glob) throws IOException {
        try (var files = Files.newDirectoryStream(file.resolveSibling(""), glob)) {
            for (var sibling : files) {
                Files.deleteIfExists(sibling);
            }
        }
    }

    private String setting(String name) {
        return property((isForClients ? "archive.client." : "archive.node.") + name);
    }

    private static String property(String name) {
        return Objects.requireNonNull(System.getProperty(name), "start the program with bin/quorummq");
    }

    private static boolean isEmpty(Path path) {
        return path.toFile().length() == 0;
    }
}
