/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The migration guide tells users of Artemis what replaces the parts that are not included. */
final class MigrationGuideTest {
    @Test
    void theGuidePointsToTheWebConsole() {
        assertThat(Path.of("../docs/migration/from-artemis.md"))
                .content(UTF_8)
                .contains("](../operations/console.md")
                .doesNotContainIgnoringCase("no web console");
    }
}
