/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks what a test requires of the machine. If a requirement is not met, the test is skipped with a prominent log
 * message, except in CI, where it fails.
 */
final class TestPrerequisites {
    /** Only this interpreter sees Debian's Python packages. */
    static final String PYTHON = "/usr/bin/python3";

    private static final Logger LOG = LoggerFactory.getLogger(TestPrerequisites.class);

    private TestPrerequisites() {}

    static void programs(String... names) {
        for (var name : names) {
            if (!isInstalled(name)) {
                missing("the program " + name + " is not installed");
            }
        }
    }

    static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(":", -1))
                .anyMatch(place -> Files.isExecutable(Path.of(place, program)));
    }

    static void pythonModules(String... names) throws IOException, InterruptedException {
        var modules = String.join(", ", names);
        var probe = new ProcessBuilder(PYTHON, "-c", "import " + modules)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.DISCARD);
        if (!Files.isExecutable(Path.of(PYTHON)) || probe.start().waitFor() != 0) {
            missing(PYTHON + " with " + modules + " is not installed");
        }
    }

    /** Skips the test, or fails it in CI. */
    static void missing(String reason) {
        if ("true".equals(System.getenv("CI"))) {
            throw new AssertionError(reason);
        }
        LOG.error("*** A test is SKIPPED: {} ***", reason);
        Assumptions.abort(reason);
    }
}
