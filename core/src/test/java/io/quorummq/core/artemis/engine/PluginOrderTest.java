/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the order in which a sent message passes the plugins with the table in docs/internals/message-flow.md. */
final class PluginOrderTest {
    private static final Path PAGE = Path.of("../docs/internals/message-flow.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\| (?:Before|Around|After) ");

    @Test
    void pluginsRunInTheDocumentedOrder(@TempDir Path home) throws IOException {
        var documented = ROW.matcher(Files.readString(PAGE))
                .results()
                .map(row -> row.group(1))
                .toList();

        try (var engine = TestEngine.inMemory(home)) {
            assertThat(documented).hasSizeGreaterThan(10);
            assertThat(engine.engine().server().getBrokerMessagePlugins())
                    .map(plugin -> plugin.getClass().getSimpleName())
                    .containsSubsequence(documented);
        }
    }
}
