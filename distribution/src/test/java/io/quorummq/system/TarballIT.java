/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the tarball on a machine on which only Java is installed. */
@LongGroup.Packages
final class TarballIT {
    private static final Pattern COMMANDS = Pattern.compile("```sh\n(.*?)\n```", Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("]\\(([^:)#]+)[)#]");

    @TempDir
    private Path scratch;

    @Test
    void readmeCommandsWorkAsWritten() throws Exception {
        try (var machine = Sandbox.boot(scratch)) {
            machine.unpackTarball();
            machine.run("ls LICENSE NOTICE SECURITY.md licenses/preact/LICENSE");
            var steps = findAll(COMMANDS, machine.run("cat README.md"));
            assertThat(steps).hasSize(4);

            var node = machine.run(steps.get(0) + " >/run/journal 2>&1 & echo $!");
            machine.awaitReady(9090);
            assertThat(machine.run(steps.get(1))).contains("hello");
            machine.run("kill %s; tail -s 0.1 --pid %<s -f /dev/null".formatted(node));

            machine.run(steps.get(2));
            machine.awaitReady(9090);
            assertThat(machine.run(steps.get(3))).contains("leader n1");
        }
    }

    @Test
    void documentationLinksResolveWithinTarball() throws Exception {
        var unpack = new ProcessBuilder(
                "tar", "-xzf", Sandbox.builtPackage(".tar.gz").toString(), "-C", scratch.toString(), "--exclude=*.jar");
        assertThat(DistributionLauncher.run(unpack, scratch, TestCluster.PATIENCE)
                        .exitCode())
                .isZero();

        var targets = new ArrayList<Path>();
        try (var files = Files.walk(scratch)) {
            for (var page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                findAll(LINK, Files.readString(page)).forEach(link -> targets.add(page.resolveSibling(link)));
            }
        }

        assertThat(targets)
                .isNotEmpty()
                .filteredOn(target -> !Files.exists(target))
                .isEmpty();
    }

    private static List<String> findAll(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
