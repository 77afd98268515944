/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.testing.report;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.quorummq.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NamedTestsTest {
    private NamedTests tests;

    @BeforeEach
    void writeSources(@TempDir Path root) throws IOException {
        var built = Files.createDirectories(root.resolve("core/src/test/java/a/b"));
        Files.writeString(built.resolve("QueueTest.java"), "class QueueTest extends Contract { void sends() {} }");
        Files.writeString(built.resolve("Contract.java"), "abstract class Contract { void receives() {} }");
        var other = Files.createDirectories(root.resolve("other/src/test/java"));
        Files.writeString(other.resolve("OtherTest.java"), "class OtherTest {}");
        tests = new NamedTests(new Checkout(root), "core"::equals);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"QueueTest", "a.b.QueueTest", "**/b/Que?e*.java", "QueueTest#sends+rec*", "#sends", "Q*, !Gone"})
    void existingTestIsAccepted(String names) {
        assertThatNoException().isThrownBy(() -> tests.require(names));
    }

    @ParameterizedTest
    @ValueSource(strings = {"QeueTest", "ueueTest", "QueueTest#send", "QueueTest#sends+typo", "Contract", "OtherTest"})
    void nameWithoutTestFailsEvenBesideOneThatExists(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> tests.require("QueueTest," + name))
                .withMessageEndingWith("matches " + name);
    }
}
