/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the matching of subscription filters against CMQ's documentation. */
class SubscriptionFilterTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
                    # pattern,  key,      matches
                    a.b,        a.b,      true
                    a.b,        a.c,      false
                    a.b,        a.b.c,    false
                    a.b,        A.B,      false
                    *,          a,        true
                    *,          a.b,      false
                    *.b,        b,        false
                    a.*.c,      a.b.c,    true
                    a.*.c,      a.c,      false
                    a.*.c,      a.b.b.c,  false
                    #,          a,        true
                    #,          a.b.c,    true
                    1.#.0,      1.0,      true
                    1.#.0,      1.2.3.0,  true
                    1.#.0,      1.2.3,    false
                    #.b.#,      b,        true
                    #.b.#,      a.b.c.b,  true
                    #.b.#,      a.c,      false
                    *.#,        a,        true
                    *.#.*,      a,        false
                    *.#.*,      a.b,      true
                    a*,         ab,       false
                    """)
    void starMatchesOneWordAndHashMatchesAnyNumber(String pattern, String key, boolean matches) {
        assertThat(new BindingKey(pattern).matches(key)).isEqualTo(matches);
    }

    /** A naive search would try 2^15 combinations, and JMS publishers may send any key. */
    @Test
    void matchingIsFastForPathologicalKeys() {
        var pattern = new BindingKey(String.join(".", Collections.nCopies(16, "#")));
        var key = String.join(".", Collections.nCopies(10_000, "a"));

        assertThat(pattern.matches(key)).isTrue();
        assertThat(new BindingKey("#.#.#.#.#.#.#.#.#.#.#.b").matches(key)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
                    # of the subscription, of the message, matches
                    '',           '',             true
                    '',           'apple',        true
                    'apple',      '',             false
                    'apple',      'apple',        true
                    'apple',      'pineapple',    false
                    'apple',      'Apple',        false
                    'apple,imac', 'mac,imac',     true
                    'apple,imac', 'mac,pc',       false
                    """)
    void oneTagInCommonIsEnough(String wanted, String given, boolean matches) {
        var filter = new SubscriptionFilter.ByTags(new Tags(split(wanted)));

        assertThat(filter.matches(split(given), Optional.empty())).isEqualTo(matches);
    }

    private static List<String> split(String joined) {
        return joined.isEmpty() ? List.of() : Arrays.asList(joined.split(","));
    }

    @Test
    void missingRoutingKeyHasNoWords() {
        var all = new SubscriptionFilter.ByRoutingKey(List.of(new BindingKey("#")));
        var some = new SubscriptionFilter.ByRoutingKey(List.of(new BindingKey("*"), new BindingKey("a.#")));

        assertThat(all.matches(List.of("tag"), Optional.empty())).isTrue();
        assertThat(some.matches(List.of("tag"), Optional.empty())).isFalse();
    }

    @Test
    void rejectsTagsAndKeysThatExceedCmqLimits() {
        var limits = LabelLimits.CMQ;
        assertThatThrownBy(() -> limits.tags(List.of("1", "2", "3", "4", "5", "6")))
                .hasMessageContaining("at most 5");
        assertThatThrownBy(() -> new Tags(List.of("a,b"))).hasMessageContaining("without a comma");
        assertThatThrownBy(() -> limits.routingKey("a.".repeat(16) + "a")).hasMessageContaining("at most 15 dots");
        assertThatThrownBy(() ->
                        limits.check(new SubscriptionFilter.ByRoutingKey(List.of(new BindingKey("é".repeat(33))))))
                .hasMessageContaining("at most 64 bytes");
        assertThatThrownBy(() -> new SubscriptionFilter.ByRoutingKey(List.of())).isNotNull();
        assertThatThrownBy(() ->
                        limits.check(new SubscriptionFilter.ByRoutingKey(Collections.nCopies(6, new BindingKey("a")))))
                .hasMessageContaining("at most 5");
    }
}
