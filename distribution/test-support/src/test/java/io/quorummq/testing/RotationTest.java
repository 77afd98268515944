/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RotationTest {
    private static final int BUILDS = 40;

    @TempDir
    Path root;

    @Test
    void eachBuildRunsOneClassOfEachGroupInEveryCombination() throws IOException {
        write(
                Rotation.FILE,
                "# comment\n\nA | long | slow | 00000000\nB | long | slow | 00000000\nC | other | slow | 00000000\nD | other | slow | 00000000\n");

        assertThat(omittedInEachBuild()).containsOnly("[A, C]", "[A, D]", "[B, C]", "[B, D]");
        assertThat(new Rotation(new Checkout(root), 1, true).omittedTests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"deb/control", "deb/new-file", "test/A.java"})
    void classRunsInEveryBuildWhileItsInputsDifferFromTheRecordedOnes(String input) throws IOException {
        write("deb/control", "old");
        var checksum =
                "%08x".formatted(new Checkout(root).checksumOf(RotatingTest.parse("A | package | slow | 0 | deb")));
        write(Rotation.FILE, "A | package | slow | " + checksum + " | deb\nB | package | slow | 00000000\n");
        write("debian/unrelated", "new");
        assertThat(omittedInEachBuild()).containsOnly("[A]", "[B]");

        write(input, "new");

        assertThat(omittedInEachBuild()).containsOnly("[]", "[B]");
    }

    @Test
    void seedDependsOnlyOnMainSources() throws IOException {
        write("core/src/main/java/Queue.java", "old");
        var before = new Checkout(root).mainSourcesChecksum();

        for (var file : List.of(
                "README.md",
                "core/src/main/java/Queue.java~",
                "docs/examples/jms/src/main/java/Example.java",
                "core/src/test/java/QueueTest.java",
                "core/target/generated/src/main/java/Client.java",
                "core/src/main/java/.Queue.java.swp")) {
            write(file, "new");
        }
        assertThat(new Checkout(root).mainSourcesChecksum()).isEqualTo(before);

        write("core/src/main/java/Queue.java", "new");
        assertThat(new Checkout(root).mainSourcesChecksum()).isNotEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"A | long | 0", "A | long | | 0", "A | long | slow | 0 | no-such-file"})
    void lineWithoutReasonOrWithMissingInputIsRejected(String line) throws IOException {
        write(Rotation.FILE, line + "\nB | long | slow | 00000000\n");

        assertThatThrownBy(this::omittedInEachBuild).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void listOfThisProjectNamesExistingClassesAndInputs() {
        var rotation = Rotation.current();
        var files = rotation.checkout().files();

        assertThat(rotation.tests()).isNotEmpty().allSatisfy(test -> {
            assertThat(files).anyMatch(file -> file.endsWith("/" + test.name() + ".java"));
            assertThat(test.inputs())
                    .allMatch(input -> Files.exists(rotation.checkout().root().resolve(input)));
        });
    }

    private List<String> omittedInEachBuild() {
        return LongStream.range(0, BUILDS)
                .mapToObj(seed -> new Rotation(new Checkout(root), seed, false).omittedTests())
                .map(tests -> tests.stream().map(RotatingTest::name).toList().toString())
                .toList();
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
