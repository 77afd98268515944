/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that stored records can be read by both older and newer versions. */
class RecordFieldsTest {
    @Test
    void storedFieldsRoundTrip() {
        var stored = new RecordFields()
                .put("name", "a \"quoted\"\nname")
                .put("tags", List.of("é", ""))
                .put("none", List.of());

        var read = RecordFields.parse(stored.toString());

        assertThat(read.get("name")).isEqualTo("a \"quoted\"\nname");
        assertThat(read.all("tags")).containsExactly("é", "");
        assertThat(read.find("none")).isEmpty();
    }

    @Test
    void fieldsOfNewerVersionsAreIgnored() {
        var read = RecordFields.parse("""
                {"later": {"name": ["x"], "deep": {}}, "list": [{"name": "y"}, "z"], "flag": true, "name": "known"}""");

        assertThat(read.get("name")).isEqualTo("known");
        assertThat(read.get("flag")).isEqualTo("true");
    }

    @Test
    void errorNamesMissingField() {
        assertThatThrownBy(() -> RecordFields.parse("{\"id\": \"t\"}").get("name"))
                .hasMessageContaining("lacks 'name'");
    }
}
