/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LinearLikeTest {
    private static final List<String> VALUE_PARTS = List.of("a", "a", "b", ".", "%", "_", "!", "\\", "\n", "é", "😀");

    @Test
    void resultsAreThoseOfArtemis() throws Exception {
        var seed = System.nanoTime();
        var random = new Random(seed);
        var matches = 0;
        for (var round = 0; round < 3_000; round++) {
            var values = Stream.generate(() -> text(random, random.nextInt(7)))
                    .limit(10)
                    .toList();
            var selector = "NOT (x = 1) AND v " + (random.nextBoolean() ? "NOT " : "") + "LIKE '"
                    + patternNear(values.get(0), random) + "'" + (random.nextBoolean() ? " ESCAPE '!'" : "");
            var original = FilterImpl.createFilter(selector);
            var linear = linear(selector);
            for (var value : values) {
                var message = messageWith(value).putIntProperty("x", 2);
                assertThat(linear.match(message))
                        .as("seed %d: %s for %s", seed, selector, value)
                        .isEqualTo(original.match(message));
                matches += linear.match(message) ? 1 : 0;
            }
        }
        assertThat(matches).isBetween(5_000, 25_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 63, 64, 65, 128, 200})
    void runsOfAnyLengthAreFound(int length) throws Exception {
        var run = "a".repeat(length - 1) + "b";
        var filter = linear("v LIKE '%" + run.replace("aa", "a_") + "%'");

        assertThat(filter.match(messageWith("aaa" + run + "c"))).isTrue();
        assertThat(filter.match(messageWith(run.substring(1) + "c"))).isFalse();
    }

    @Test
    void missingValuesAndOtherTypesDoNotMatch() throws Exception {
        assertThat(linear("v LIKE '%' OR v NOT LIKE '%'").match(new CoreMessage()))
                .isFalse();
        assertThat(linear("v LIKE '%'").match(new CoreMessage().putIntProperty("v", 1)))
                .isFalse();
    }

    /** Backtracking would take about 100,000 to the power of 5 steps. */
    @ParameterizedTest
    @ValueSource(strings = {"%s", "NOT (%s) AND v = 'x'", "v = 'x' OR v = 'y' OR %s", "(%s) = TRUE"})
    void wildcardsDoNotMultiplyTheCost(String form) throws Exception {
        var filter = linear(form.formatted("v LIKE '%_%_%_%_%z'"));
        FilterCorrector.applyTo(filter);

        assertThat(filter.match(messageWith("a".repeat(100_000)))).isFalse();
    }

    @Test
    void nestedBetweenIsRejectedAndAStoredOneStillLoads() throws Exception {
        var nested = "a";
        for (var i = 0; i < 40; i++) {
            nested = "((" + nested + " BETWEEN 1 AND 2) + 0)";
        }

        assertThat(SelectorDepthLimit.isTooDeep(nested + " > 0")).isTrue();
        assertThat(SelectorDepthLimit.isTooDeep("a BETWEEN 1 AND 2 OR ".repeat(100) + "b = 1"))
                .isFalse();
        assertThat(linear(nested + " > 0")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/* ' */ ", "-- \"\n"})
    void commentsDoNotHideTheDepth(String comment) throws Exception {
        var nested = "(".repeat(300) + "a = 1" + ")".repeat(300);

        assertThat(linear(comment + "a = 1")).isNotNull();
        assertThat(SelectorDepthLimit.isTooDeep(comment + nested + comment)).isTrue();
        assertThat(SelectorDepthLimit.isTooDeep("a = 1 /* " + nested + " */")).isFalse();
    }

    @Test
    void manyPossibleStartsOfACommentAreRejected() {
        assertThat(SelectorDepthLimit.isTooDeep("a=--1 OR ".repeat(6_500) + "a=1"))
                .isTrue();
        assertThat(SelectorDepthLimit.isTooDeep("a=--1 OR ".repeat(10) + "a=1")).isFalse();
    }

    @Test
    void missingConnectionIdDiffersFromEveryIdButIsStillNull() throws Exception {
        assertThat(linear("__AMQ_CID <> 'own' AND __AMQ_CID IS NULL").match(messageWith("x")))
                .isTrue();
    }

    private static Filter linear(String selector) throws Exception {
        var filter = FilterImpl.createFilter(selector);
        FilterCorrector.applyTo(filter);
        return filter;
    }

    private static Message messageWith(String value) {
        return new CoreMessage().putStringProperty("v", value);
    }

    private static String text(Random random, int parts) {
        return random.ints(parts, 0, VALUE_PARTS.size())
                .mapToObj(VALUE_PARTS::get)
                .collect(Collectors.joining());
    }

    /** Has at most five wildcards, which Artemis allows by default. */
    private static String patternNear(String value, Random random) {
        var pattern = value.codePoints()
                .mapToObj(character -> switch (random.nextInt(6)) {
                    case 0, 1 -> "%";
                    case 2 -> "_";
                    default -> Character.toString(character);
                })
                .collect(Collectors.joining());
        return pattern.chars().filter(character -> character == '%').count() > 5 ? "%" : pattern;
    }
}
