/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches the main sources for code that examines the text of an error; see decision 7. */
@Tag("slow")
final class ErrorTextMatchingTest {
    private static final String GETTER =
            "\\b(?:get(?:Localized|Formatted)?Message|getDescription|message|detail|reason|finding|rule|state)\\(\\)";
    private static final String CONSTANT = "\\s*(?:\"|(?:\\w+\\.)*[A-Z_]{2,}\\b)";
    private static final String SEARCH =
            "(?:contains|startsWith|endsWith|matches|indexOf|lastIndexOf|split|replace(?:All|First)?)\\(";
    private static final Pattern OPERATION = Pattern.compile("\\.(?:equals|matcher|" + SEARCH + ")");
    private static final Pattern VARIABLE =
            Pattern.compile("(?:var|String) (\\w+) =\\s*(?:[\\w.]+\\()?[\\w.()]*" + GETTER + "(?!\\s*\\.)");

    /** The number of places in each class that may examine a text. */
    private static final Map<String, Integer> ALLOWED = Map.ofEntries(
            // Texts of the operating system or a library.
            Map.entry("DiskSpaceMonitor", 1),
            Map.entry("LimitedXmlParser", 1),
            Map.entry("LoginConfig", 1),
            Map.entry("NodeDisk", 1),
            Map.entry("SettledAckBatcher", 1),
            Map.entry("SingleLineEventFactory", 1),
            // Escaping, masking or translating words, which decides nothing.
            Map.entry("ActionErrors", 1),
            Map.entry("ConsoleUserHandler", 1),
            Map.entry("ErrorFrames", 1),
            Map.entry("ErrorSummary", 1),
            Map.entry("JaasDirectory", 1),
            // Not a sentence: a numeric range, CMQ's module code, the state "ok", and a client's parameter.
            Map.entry("ActionFailure", 1),
            Map.entry("CmqErrorResponseException", 1),
            Map.entry("LeaderBalancer", 1),
            Map.entry("LeaseParams", 1),
            Map.entry("StandbyStatusReport", 1),
            // The log of another process, which only tests search.
            // The reason that a dead letter stores.
            Map.entry("Undeliverable", 1));

    @Test
    void onlyErrorTextsRecognizesOurErrorsByTheirText() throws IOException {
        var found = new TreeMap<String, List<String>>();
        for (var file : mainSources(Path.of(".."))) {
            var name = file.getFileName().toString().replace(".java", "");
            var matches = textMatches(Files.readString(file));
            if (matches.size() > ALLOWED.getOrDefault(name, 0)) {
                found.put(name, matches);
            }
        }

        assertThat(found)
                .as("use an ErrorKind or an exception type instead of the text")
                .containsOnlyKeys("ErrorTexts");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "String.valueOf(e.getMessage())\n.startsWith(prefix)",
                "var said = String.valueOf(e.getMessage()); return said.contains(FULL);",
                "FULL.matcher(reply.message())",
                "e.getMessage().equals(Errors.FULL)",
                "\"full\".equals(e.getMessage())",
                "warning.startsWith(EMPTIED)",
                "anything.endsWith(\"nothing was done\")"
            })
    void usualFormsAreFound(String source) {
        assertThat(textMatches(source)).hasSize(1);
    }

    private static List<String> textMatches(String source) {
        var calls = Stream.of(source.split(";")).filter(OPERATION.asPredicate()).collect(Collectors.joining(";"));
        if (calls.isEmpty()) {
            return List.of();
        }
        var names = new ArrayList<>(List.of("reason", "explanation", "warning"));
        VARIABLE.matcher(source).results().forEach(variable -> names.add(variable.group(1)));
        var text = "(?:" + GETTER + "|\\b(?:" + String.join("|", names) + ")\\b)";
        var forms = String.join(
                "|",
                text + "\\)*\\s*\\." + SEARCH,
                text + "\\)*\\s*\\.equals\\(" + CONSTANT,
                "(?:\\.matcher|[\"A-Z]\\.equals)\\([\\w.(]*" + text + "\\)",
                "\\.(?:contains|startsWith|endsWith|indexOf)\\(\\s*\"[^\"]*\\w \\w");
        return Pattern.compile(forms)
                .matcher(calls)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    /** Leaves out the load generator and the test tools, which see the product from outside, as clients do. */
    private static List<Path> mainSources(Path module) throws IOException {
        var sources = new ArrayList<Path>();
        var main = module.resolve("src/main/java");
        if (Files.isDirectory(main) && !module.endsWith("load-tools") && !module.endsWith("test-tools")) {
            try (var files = Files.walk(main)) {
                files.filter(Files::isRegularFile).forEach(sources::add);
            }
        }
        try (var children = Files.list(module)) {
            for (var child :
                    children.filter(one -> Files.exists(one.resolve("pom.xml"))).toList()) {
                sources.addAll(mainSources(child));
            }
        }
        return sources;
    }
}
