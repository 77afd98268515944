/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.entry;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the choices that callers of the shared JSON reader have. */
final class JsonTreeReaderTest {
    private static final JsonTreeReader NUMBERS =
            JsonTreeReader.keepingNullMembers(JsonParser::getLongValue, JsonParser::getDoubleValue);
    private static final JsonTreeReader TEXTS = JsonTreeReader.omittingNulls(JsonParser::getText, JsonParser::getText);

    @Test
    void convertsNumbersAtEveryDepthAsTheCallerChose() throws IOException {
        var text = "{\"z\": 1, \"a\": [{\"b\": 2.50}, true, \"3\"]}";

        assertThat(read(NUMBERS, text))
                .containsExactly(entry("z", 1L), entry("a", List.of(Map.of("b", 2.5), true, "3")));
        assertThat(read(TEXTS, text))
                .containsExactly(entry("z", "1"), entry("a", List.of(Map.of("b", "2.50"), true, "3")));
    }

    @Test
    void keepsNullMembersOnlyOnRequestAndNeverNullElements() throws IOException {
        var text = "{\"a\": null, \"b\": [null, false]}";

        assertThat(read(NUMBERS, text)).containsExactly(entry("a", null), entry("b", List.of(false)));
        assertThat(read(TEXTS, text)).containsExactly(entry("b", List.of(false)));
    }

    @Test
    void rejectsTruncatedInput() {
        for (var text : List.of("{", "{\"a\"", "{\"a\":", "{\"a\": [", "{\"a\": [1,", "{\"a\": {\"b\": 1}")) {
            assertThatIOException().as(text).isThrownBy(() -> read(TEXTS, text));
        }
    }

    private static Map<String, Object> read(JsonTreeReader reader, String text) throws IOException {
        try (var json = new JsonFactory().createParser(text)) {
            json.nextToken();
            return reader.object(json);
        }
    }
}
