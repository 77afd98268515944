/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class JsonLimitTest {
    @Test
    void limitCountsEscapes() {
        var value = List.of("\1".repeat(10_000));

        assertThat(JsonValueRenderer.of(value, 60_004)).hasSize(60_004);
        assertThatThrownBy(() -> JsonValueRenderer.of(value, 60_003)).hasMessageContaining("up to 60003 characters");
    }
}
