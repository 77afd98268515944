/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the manual links to each example or shows it verbatim. {@code ExamplesIT} runs them. */
final class ManualExamplesTest {
    private static final Path DOCS = Path.of("..", "docs");
    private static final Pattern MARKER = Pattern.compile("(?m)^<!-- example:");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^<!-- example: (\\S+) -->\\n```\\w*\\n(.*?)^```$");
    private static final Pattern LINK = Pattern.compile("]\\(\\.\\./(examples/[^)]+)\\)");
    /** Matches the files that running an example in the checkout leaves behind. */
    private static final Pattern GENERATED = Pattern.compile("/(target/|node_modules/|package-lock\\.json$)");

    @Test
    void everyIncludedBlockEqualsItsFile() throws IOException {
        var blocks = includedBlocks();

        assertThat(blocks).isNotEmpty();
        for (var block : blocks) {
            assertThat(block.text())
                    .as("%s in %s", block.file(), block.page())
                    .isEqualTo(Files.readString(block.file(), UTF_8));
        }
    }

    @Test
    void everyExampleFileIsIncludedInAPageOrLinkedFromOne() throws IOException {
        var referenced = new ArrayList<Path>();
        includedBlocks().forEach(block -> referenced.add(block.file()));
        for (var page : sourceFiles(DOCS)) {
            if (page.toString().endsWith(".md")) {
                LINK.matcher(Files.readString(page, UTF_8))
                        .results()
                        .forEach(link -> referenced.add(DOCS.resolve(link.group(1))));
            }
        }

        assertThat(referenced).containsAll(sourceFiles(DOCS.resolve("examples")));
    }

    private static List<Block> includedBlocks() throws IOException {
        var blocks = new ArrayList<Block>();
        for (var page : sourceFiles(DOCS)) {
            if (page.toString().endsWith(".md")) {
                var text = Files.readString(page, UTF_8);
                var found = BLOCK.matcher(text)
                        .results()
                        .map(match -> new Block(page, DOCS.resolve(match.group(1)), match.group(2)))
                        .toList();
                assertThat(MARKER.matcher(text).results())
                        .as("example markers in %s, each of which needs a code block on the next line", page)
                        .hasSameSizeAs(found);
                blocks.addAll(found);
            }
        }
        return blocks;
    }

    private static List<Path> sourceFiles(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !GENERATED.matcher(file.toString()).find())
                    .toList();
        }
    }

    private record Block(Path page, Path file, String text) {}
}
