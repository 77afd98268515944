/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Verifies that the examples in docs/clients/junit.md and docs/features/plugins.md are taken from tests. */
final class ManualTest {
    private static final Path TESTS = Path.of("src/test/java/io/quorummq/junit");
    private static final Path APPLICATION = Path.of("../src/test/clients/spring-boot-test");

    @Test
    void everyExampleIsPartOfATest() throws IOException {
        var tests = new StringBuilder();
        for (var name : List.of("ReminderTest", "BrokerTest")) {
            tests.append(Files.readString(TESTS.resolve(name + ".java")));
        }
        for (var name : List.of("FailoverTest", "ShopTest")) {
            tests.append(Files.readString(APPLICATION.resolve("src/test/java/example/" + name + ".java")));
        }

        assertThat(examples("java"))
                .isNotEmpty()
                .allSatisfy(example -> assertThat(tests).containsIgnoringWhitespaces(example));
    }

    /** With another version, the application would silently test a jar from the local repository. */
    @Test
    void manualAndApplicationDependOnTheCurrentVersion() throws IOException {
        var version = Pattern.compile("<revision>(.+)</revision>")
                .matcher(Files.readString(Path.of("../../pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        var dependency = examples("xml").get(0);

        assertThat(dependency).contains("<version>" + version + "</version>");
        assertThat(Files.readString(APPLICATION.resolve("pom.xml"))).containsIgnoringWhitespaces(dependency);
    }

    @Test
    void pluginExampleIsTested() throws IOException {
        var tested = Files.readString(TESTS.resolve("SenderPolicy.java"))
                + Files.readString(TESTS.resolve("SenderPolicyTest.java"));

        assertThat(examples("features/plugins.md", "java"))
                .hasSize(2)
                .allSatisfy(example -> assertThat(tested)
                        .containsIgnoringWhitespaces(example.replaceAll("(?m)^(package|import) .*", "")));
        assertThat(examples("features/plugins.md", "xml").toString())
                .containsIgnoringWhitespaces(examples("xml").get(0));
    }

    private static List<String> examples(String language) throws IOException {
        return examples("clients/junit.md", language);
    }

    private static List<String> examples(String page, String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs", page)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
