/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code bench} and {@code torture} are commands of the installation, but not part of a running node. */
final class LoadToolsIT {
    @TempDir
    private Path directory;

    @Test
    void classPathOfRunningNodeContainsNoLoadTool() throws Exception {
        try (var node = RunningNode.start(DistributionLauncher.assembled(directory), directory)) {
            var arguments = List.of(Files.readString(Path.of("/proc/" + node.pid() + "/cmdline"))
                    .split("\0"));
            assertThat(arguments).contains("-cp");

            for (var entry : arguments.get(arguments.indexOf("-cp") + 1).split(File.pathSeparator, -1)) {
                try (var jar = new JarFile(entry)) {
                    assertThat(jar.stream()
                                    .map(JarEntry::getName)
                                    .filter(name -> name.matches("io/quorummq/(bench|torture)/.*\\.class")))
                            .as(entry)
                            .isEmpty();
                }
            }
        }
    }

    @Test
    void helpListsLoadTools() throws Exception {
        var help = DistributionLauncher.assembled(directory).run("--help");

        assertThat(help.out()).containsPattern("(?m)^ +bench ").containsPattern("(?m)^ +torture ");
    }
}
