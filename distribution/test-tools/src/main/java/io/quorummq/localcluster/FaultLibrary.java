/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A small native library that intercepts a node's disk calls to inject faults. It is compiled on this machine for each
 * run.
 */
record FaultLibrary(Path file) {
    private static final String COMPILER = "cc";
    private static final String SOURCE = "faults.c";

    /** Returns why this machine cannot build the library, or empty if it can. */
    static Optional<String> missing() {
        return FaultPrerequisite.missingProgram(COMPILER);
    }

    /** Compiles the library into the given directory. */
    static FaultLibrary compile(Path directory) throws IOException {
        var source = directory.resolve(SOURCE);
        try (var resource = FaultLibrary.class.getResourceAsStream(SOURCE)) {
            if (resource == null) {
                throw new IllegalStateException("resource " + SOURCE + " is missing from the class path");
            }
            Files.copy(resource, source);
        }
        var library = directory.resolve("libfaults.so").toAbsolutePath();
        SystemCommand.run(
                COMPILER, "-shared", "-fPIC", "-O2", "-o", library.toString(), source.toString(), "-ldl", "-lpthread");
        return new FaultLibrary(library);
    }
}
