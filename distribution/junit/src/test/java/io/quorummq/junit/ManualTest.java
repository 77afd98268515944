/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Verifies that the examples in docs/clients/junit.md are taken from tests of this module. */
final class ManualTest {
    @Test
    void everyExampleIsPartOfATest() throws IOException {
        var tests = new StringBuilder();
        for (var name : List.of("ReminderTest", "FailoverTest", "BrokerTest")) {
            tests.append(Files.readString(Path.of("src/test/java/io/quorummq/junit", name + ".java")));
        }

        var examples = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/clients/junit.md")))
                .results()
                .map(found -> found.group(1));

        assertThat(examples)
                .isNotEmpty()
                .allSatisfy(example -> assertThat(tests).containsIgnoringWhitespaces(example));
    }
}
