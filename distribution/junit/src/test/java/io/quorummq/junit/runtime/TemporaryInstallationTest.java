/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.PortSettings;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TemporaryInstallationTest {
    /** Like Windows, the zip file system has no POSIX attributes and cannot open a directory. */
    @Test
    void instanceAndLauncherNeedNoPosixSupport(@TempDir Path scratch) throws IOException {
        try (var zip = FileSystems.newFileSystem(scratch.resolve("disk.zip"), Map.of("create", "true"))) {
            var installation = new TemporaryInstallation(Files.createDirectory(zip.getPath("/installation")));
            var credentials = new InitialCredentialProvider(Map.of(), new SecureRandom());

            var home = new ClusterInitializer(installation.withTemplates(), credentials, InstantSource.system())
                    .createSingleNode(zip.getPath("/home"), ClusterPlan.singleNode(PortSettings.withOffset(0), false));
            var command = installation.createLauncher(List.of(scratch)).command(home.directory());

            assertThat(Files.readString(home.credentials())).contains("AKID");
            assertThat(Path.of(command.get(0))).hasFileName("java");
        }
    }

    @Test
    void scriptForInstanceDirectoriesExistsWithPosixSupport(@TempDir Path scratch) throws IOException {
        new TemporaryInstallation(scratch).createLauncher(List.of(scratch));

        assertThat(scratch.resolve("bin/quorummq")).isExecutable();
    }
}
