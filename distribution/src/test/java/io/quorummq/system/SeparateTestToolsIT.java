/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the test tools are not part of the installation, and can be run against any. */
final class SeparateTestToolsIT {
    private static final Path CLASSES = Path.of("test-tools/target/classes");

    @TempDir
    private Path directory;

    @Test
    void installationContainsNoTestTool() throws Exception {
        assertThat(CLASSES.resolve("io/quorummq/localcluster/NodeDisk.class")).exists();

        try (var jars = Files.newDirectoryStream(
                DistributionLauncher.assembledDirectory().resolve("lib"), "*.jar")) {
            for (var file : jars) {
                try (var jar = new JarFile(file.toFile())) {
                    assertThat(jar.stream().map(JarEntry::getName).filter(name -> name.startsWith("io/quorummq/")))
                            .as("%s", file)
                            .noneMatch(name -> Files.isRegularFile(CLASSES.resolve(name)));
                }
            }
        }
    }

    @Test
    void installationHasPlainLoad() throws Exception {
        var help = DistributionLauncher.assembled(directory).run("bench", "--help");

        assertThat(help.out()).contains("--producers");
    }

    @Test
    void nodesRunTheNamedInstallation() throws Exception {
        var launcher = Files.createDirectories(directory.resolve("other/bin")).resolve("quorummq");
        Files.writeString(launcher, "#!/bin/sh\necho \"the other installation got $1\"; exit 1\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();

        var result = DistributionLauncher.testTools(directory)
                .with(Map.of("QUORUMMQ_INSTALLATION", "other"))
                .run("bench", "backlog", "--messages=10000", "--directory=" + directory);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("the other installation got create");
    }
}
