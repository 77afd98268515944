/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.MissingPrerequisite;
import io.quorummq.testing.TestSeed;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the product on JDK 25, with the options and the ahead-of-time cache that the launcher uses there. */
@LongGroup.Packages
final class Jdk25IT {
    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void nodeStartsFromItsCacheAndClusterSurvivesAFailover() throws Exception {
        var java = Map.of("JAVA_HOME", jdk25().toString());
        var launcher = DistributionLauncher.assembled(directory).with(java);

        // Building the cache runs the demo, which checks most features on one node.
        var cache = launcher.run("class-archive");
        assertThat(cache.exitCode()).as(cache.err()).isZero();

        try (var node = RunningNode.start(launcher, directory)) {
            assertThat(Files.readString(Path.of("/proc/" + node.pid() + "/maps")))
                    .contains(cache.out().strip());
            assertThat(node.err() + node.out()).doesNotContain("WARNING", "VM warning", "[error]");
        }

        var torture = DistributionLauncher.testTools(directory)
                .with(java)
                .run(
                        Duration.ofMinutes(12),
                        "torture",
                        "--faults=kill-leader",
                        "--seed=" + TestSeed.get(),
                        "--allow-long-outages",
                        "--longest=3",
                        "--rate=80",
                        "--directory=" + directory.resolve("cluster"));
        assertThat(torture.exitCode()).as(torture.out() + torture.err()).isZero();
    }

    private static Path jdk25() throws IOException {
        var candidates =
                new ArrayList<>(List.of(Path.of(System.getProperty("quorummq.test.jdk25", "/opt/jdk25/lib/jvm"))));
        Stream.ofNullable(new File("/usr/lib/jvm").listFiles())
                .flatMap(Stream::of)
                .map(File::toPath)
                .forEach(candidates::add);
        for (var home : candidates) {
            var release = home.resolve("release");
            if (Files.isRegularFile(release) && Files.readString(release).contains("JAVA_VERSION=\"25")) {
                return home;
            }
        }
        MissingPrerequisite.skipTest("JDK 25 is not in /usr/lib/jvm; -Dquorummq.test.jdk25 names another directory");
        throw new AssertionError("the test was not skipped");
    }
}
