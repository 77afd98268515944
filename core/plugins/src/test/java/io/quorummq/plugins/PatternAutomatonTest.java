/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.TestSeed;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the automaton with Java's matcher. */
final class PatternAutomatonTest {
    private static final String[] CHARACTERS = {"a", "b", " ", "\n", "]", "1", "\uD83D\uDE00"};
    private static final String[] ATOMS = {
        "a", "b", ".", "\\s", "\\w", "\\]", "[]a]", "[^a]", "[a[1]]", "\\p{L}", "\\x61", "\uD83D\uDE00"
    };
    private static final String[] ASSERTIONS = {"", "", "", "", "^", "\\z", "\\b", "(?=a|(b))", "(?![a)])", "(?<=a)"};
    private static final String[] QUANTIFIERS = {"", "", "*", "+", "?", "+?", "{2}", "{0,2}", "{2,}"};

    private final Random random = new Random(TestSeed.get());

    @Test
    void findsWhatJavaFinds() {
        for (var i = 0; i < 1000; i++) {
            var pattern = Pattern.compile("^" + expression(2) + pick("", "\\z"));
            var automaton = PatternAutomaton.of(pattern).orElseThrow();
            for (var length = 0; length < 8; length++) {
                var text = Stream.generate(() -> pick(CHARACTERS)).limit(length).collect(Collectors.joining());
                assertThat(automaton.find(text))
                        .as("%s in '%s'", pattern, text)
                        .isEqualTo(pattern.matcher(text).find());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"(a)\\1", "(a)(?=\\1)", "(?i)a", "a*+a", "(?>a)", "\\Qa\\E", "\\R", "(a{999}){999}"})
    void declinesWhatItCannotExpress(String regex) {
        assertThat(PatternAutomaton.of(Pattern.compile(regex))).isEmpty();
    }

    /** Never matches the empty text, after which Java ends a counted repetition early. */
    private String expression(int depth) {
        var term = depth == 0 || random.nextBoolean()
                ? pick(ATOMS)
                : pick("(", "(?:") + expression(depth - 1) + pick("|", "") + expression(depth - 1) + ")";
        return term + pick(QUANTIFIERS) + pick(ASSERTIONS) + pick(ATOMS);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
