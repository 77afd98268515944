/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build reports the tests that it reran, and skips all tests on request. */
final class GateTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    @Test
    void theGateListsRerunTests(@TempDir Path directory) throws Exception {
        assertThat(ROOT.resolve(".ci/run")).content().containsSubsequence("mvn ", ".ci/report");
        var reports = Files.createDirectories(directory.resolve("core/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-StableTest.xml"), """
                <testsuite>
                  <testcase name="passes" classname="StableTest" time="1"/>
                </testsuite>
                """);
        assertThat(report(directory)).isEqualTo("No test was rerun.\n");

        Files.writeString(reports.resolve("TEST-PortTest.xml"), """
                <testsuite>
                  <testcase name="binds" classname="PortTest" time="1">
                    <flakyError message="in use" type="java.net.BindException"/>
                  </testcase>
                  <testcase name="waits" classname="PortTest" time="1">
                    <rerunFailure message="too slow" type="TimeoutException"/>
                  </testcase>
                </testsuite>
                """);

        assertThat(report(directory))
                .contains(
                        "PortTest.binds passed the rerun after java.net.BindException: in use",
                        "PortTest.waits failed again with TimeoutException: too slow")
                .doesNotContain("StableTest");
    }

    /** Failsafe reads only {@code skipITs}. */
    @Test
    void skipTestsAlsoSkipsTheSystemTests() {
        assertThat(ROOT.resolve("pom.xml")).content(UTF_8).contains("<skipITs>${skipTests}</skipITs>");
    }

    private static String report(Path directory) throws IOException, InterruptedException {
        var process = new ProcessBuilder("sh", ROOT.resolve(".ci/report").toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
