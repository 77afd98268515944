/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.testing.MissingPrerequisite;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Checks what a test requires of the machine. If a requirement is not met, the test is skipped with a prominent log
 * message, except in CI, where it fails.
 */
public final class TestPrerequisites {
    /** Only this interpreter sees Debian's Python packages. */
    static final String PYTHON = "/usr/bin/python3";

    private TestPrerequisites() {}

    public static void programs(String... names) {
        for (var name : names) {
            if (!isInstalled(name)) {
                MissingPrerequisite.skipTest("the program " + name + " is not installed");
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
            MissingPrerequisite.skipTest(PYTHON + " with " + modules + " is not installed");
        }
    }
}
