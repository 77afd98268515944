/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.localcluster.NodeCommandResult;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs ShellCheck on the launcher, the CI scripts, and the scripts of the packages and their tests. */
final class ShellScriptsIT {
    @Test
    void shellcheckReportsNoFindings(@TempDir Path scratch) throws Exception {
        TestPrerequisites.programs("shellcheck");
        var search = new ProcessBuilder(
                "grep", "-rlI", "^#!.*sh$", "../quorummq", "../.ci", "src", "node/src", "--exclude-dir=installation");
        var scripts = DistributionLauncher.run(search, scratch, TestCluster.PATIENCE)
                .out()
                .lines()
                .toList();
        assertThat(scripts).contains("../quorummq", "src/dist/bin/quorummq", "src/deb/control/postinst");
        var check = new ProcessBuilder("shellcheck", "--format=gcc");
        check.command().addAll(scripts);

        assertThat(DistributionLauncher.run(check, scratch, TestCluster.PATIENCE))
                .isEqualTo(new NodeCommandResult(0, "", ""));
    }
}
