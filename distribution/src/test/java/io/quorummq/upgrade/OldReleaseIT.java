/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the build provides the libraries that the newest release needs. */
final class OldReleaseIT {
    @Test
    void librariesProvideAllClassesUsedByOldRelease(@TempDir Path directory) throws IOException {
        var lib = OldRelease.assemble(directory.resolve("old")).directory().resolve("lib");
        var classPath = new StringJoiner(File.pathSeparator);
        try (var jars = Files.newDirectoryStream(lib, Files::isSymbolicLink)) {
            jars.forEach(jar -> classPath.add(jar.toString()));
        }
        // The launcher adds bench and torture only for those commands, and they are not recorded.
        classPath.add("load-tools/target/classes").add("test-tools/target/classes");
        var words = new ArrayList<>(
                List.of("--multi-release", "17", "--missing-deps", "--class-path", classPath.toString()));
        OldRelease.jars().forEach(jar -> words.add(jar.toString()));
        var said = new StringWriter();

        var exitCode = ToolProvider.findFirst("jdeps")
                .orElseThrow()
                .run(new PrintWriter(said), new PrintWriter(said), words.toArray(String[]::new));

        assertThat(said.toString()).isEmpty();
        assertThat(exitCode).isZero();
    }
}
