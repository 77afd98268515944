/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The small library that stands between a node and its disk, compiled on this machine for one run. */
record FaultLibrary(Path file) {
    private static final String COMPILER = "cc";
    private static final String SOURCE = "faults.c";

    /** Why this machine cannot make it; empty if it can. */
    static Optional<String> missing() {
        return Need.missingProgram(COMPILER);
    }

    /** Compiled into this directory. */
    static FaultLibrary compile(Path directory) throws IOException {
        var source = directory.resolve(SOURCE);
        try (var resource = FaultLibrary.class.getResourceAsStream(SOURCE)) {
            if (resource == null) {
                throw new IllegalStateException("resource " + SOURCE + " is missing from the class path");
            }
            Files.copy(resource, source);
        }
        var library = directory.resolve("libfaults.so").toAbsolutePath();
        Tool.run(COMPILER, "-shared", "-fPIC", "-O2", "-o", library.toString(), source.toString(), "-ldl", "-lpthread");
        return new FaultLibrary(library);
    }
}
