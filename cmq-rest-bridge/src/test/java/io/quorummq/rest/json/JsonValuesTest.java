/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.CmqException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where the JSON of the HTTP APIs differs from the defaults of the library. */
final class JsonValuesTest {
    @ParameterizedTest
    @ValueSource(strings = {"1.50", "0.0000001", "1e3", "-0.0", "1e9999999999", "18446744073709551616"})
    void numberInARequestKeepsItsDigits(String number) {
        var members = parse("{\"one\":" + number + ",\"many\":[" + number + "]}");

        assertThat(members).hasToString("{one=" + number + ", many=[" + number + "]}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "{",
                "{\"a\":",
                "{\"a\":[1",
                "{}{}",
                "{\"a\":[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]}"
            })
    void anythingButOneShallowObjectIsRejected(String text) {
        assertThatThrownBy(() -> parse(text)).isInstanceOf(CmqException.class).hasMessageContaining("one JSON object");
    }

    @Test
    void unpairedSurrogatesAreReplacedAtEveryDepth() {
        var members = Map.of("\uD800", List.of("\uDC00", Map.of("a", "\uD800\uD83D\uDE00")));
        var replaced = Map.of("\uFFFD", List.of("\uFFFD", Map.of("a", "\uFFFD\uD83D\uDE00")));

        assertThat(JsonValues.parseResponse(JsonValues.bytes(members))).isEqualTo(replaced);
        assertThat(parse(JsonValues.ascii(members))).isEqualTo(replaced);
    }

    private static Map<String, Object> parse(String text) {
        return JsonValues.parse(text.getBytes(UTF_8));
    }
}
