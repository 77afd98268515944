/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Tests that applications and the manual have the library versions of the installation. */
final class LibraryVersionsIT {
    private static final Path LIB = OldRelease.currentInstallation().directory().resolve("lib");

    @Test
    void applicationsGetTheTestedVersions() throws IOException {
        var classPath = Files.readString(Path.of("src/test/clients/published/target/class-path.txt"));

        assertThat(classPath.split(File.pathSeparator, -1))
                .extracting(jar -> LIB.resolve(Path.of(jar).getFileName()))
                .as("declare a library whose version differs as a direct dependency of the published module")
                .isSubsetOf(jars(LIB, "*"));
    }

    @Test
    void advisoriesNameTheNettyInsideRatis() throws IOException {
        var netty = new Properties();
        try (var zip = new ZipFile(jars(LIB, "ratis-thirdparty-misc-*").get(0).toFile())) {
            netty.load(zip.getInputStream(zip.getEntry("META-INF/maven/io.netty/netty-codec-http2/pom.properties")));
        }

        assertThat(Path.of("../docs/security/threat-model.md"))
                .content()
                .contains("Netty " + netty.getProperty("version").replace(".Final", ""));
    }

    private static List<Path> jars(Path directory, String glob) throws IOException {
        var jars = new ArrayList<Path>();
        try (var files = Files.newDirectoryStream(directory, glob + ".jar")) {
            files.forEach(jars::add);
        }
        return jars;
    }
}
