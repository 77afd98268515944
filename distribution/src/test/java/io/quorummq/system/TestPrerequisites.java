/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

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
    private static final Logger LOG = LoggerFactory.getLogger(TestPrerequisites.class);

    private TestPrerequisites() {}

    static void programs(String... names) {
        for (var name : names) {
            if (Stream.of(System.getenv("PATH").split(":", -1))
                    .noneMatch(place -> Files.isExecutable(Path.of(place, name)))) {
                missing("the program " + name + " is not installed");
            }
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
