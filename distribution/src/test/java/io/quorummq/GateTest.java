/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The build skips all tests on request. */
final class GateTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** Failsafe reads only {@code skipITs}. */
    @Test
    void skipTestsAlsoSkipsTheSystemTests() {
        assertThat(ROOT.resolve("pom.xml")).content(UTF_8).contains("<skipITs>${skipTests}</skipITs>");
    }
}
