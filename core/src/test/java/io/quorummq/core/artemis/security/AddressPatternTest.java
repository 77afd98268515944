/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddressPatternTest {
    @ParameterizedTest
    @CsvSource(quoteCharacter = '"', textBlock = """
            # one,          other,        meets, covers
            orders,         orders,       true,  true
            orders,         news,         false, false
            #,              orders.a,     true,  true
            orders.a,       #,            true,  false
            orders.#,       orders,       true,  true
            orders.#,       orders.a.b,   true,  true
            orders.#,       orders.*,     true,  true
            orders.*,       orders.#,     true,  false
            orders.*,       orders.a.b,   false, false
            *.secret,       orders.*,     true,  false
            *.secret,       news.#,       true,  false
            #.secret,       news.*.b,     false, false
            *.*,            a.b,          true,  true
            ord*.a,         orders.*,     true,  false
            """)
    void detectsOverlapAndCoverage(String one, String other, boolean meets, boolean covers) {
        assertThat(pattern(one).overlaps(pattern(other))).isEqualTo(meets);
        assertThat(pattern(other).overlaps(pattern(one))).isEqualTo(meets);
        assertThat(pattern(one).covers(pattern(other))).isEqualTo(covers);
    }

    @Test
    @Timeout(10)
    void patternWithManyWildcardsIsEvaluatedQuickly() {
        var many = pattern("#.".repeat(2_000) + "a");

        assertThat(many.overlaps(pattern("a.".repeat(100) + "b"))).isFalse();
        assertThat(many.isWildcard()).isTrue();
        assertThat(pattern("orders.a").isWildcard()).isFalse();
    }

    private static AddressPattern pattern(String text) {
        return new AddressPattern(text, new WildcardConfiguration());
    }
}
