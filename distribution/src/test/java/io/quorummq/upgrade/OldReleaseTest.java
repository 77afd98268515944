/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.spi.ToolProvider;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that each earlier release can still run with the current libraries. */
final class OldReleaseTest {
    @ParameterizedTest
    @EnumSource
    void librariesProvideAllClassesUsedByOldRelease(ReleaseFixtures release) throws IOException {
        var released = OldRelease.currentInstallation().directory().resolveSibling("released-libraries");
        var classPath = new StringJoiner(File.pathSeparator);
        try (var jars = Files.newDirectoryStream(released)) {
            jars.forEach(jar -> classPath.add(jar.toString()));
        }
        classPath.add(System.getProperty("java.class.path"));
        var words = new ArrayList<>(
                List.of("--multi-release", "17", "--missing-deps", "--class-path", classPath.toString()));
        try (var jars = Files.newDirectoryStream(OldRelease.files(release).resolve("lib"))) {
            jars.forEach(jar -> words.add(jar.toString()));
        }
        var said = new StringWriter();

        var exitCode = ToolProvider.findFirst("jdeps")
                .orElseThrow()
                .run(new PrintWriter(said), new PrintWriter(said), words.toArray(String[]::new));

        assertThat(said.toString()).isEmpty();
        assertThat(exitCode).isZero();
    }
}
