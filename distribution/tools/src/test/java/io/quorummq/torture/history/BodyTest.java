/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class BodyTest {
    @Test
    void bodyContainsMessageName() {
        var body = Body.of("http-1-17", 1000);

        assertThat(body).hasSize(1000).containsPattern("^[ -~]*$");
        assertThat(Body.name(body)).contains("http-1-17");
        assertThat(Body.name(Body.of("http-1-17", 0))).contains("http-1-17");
        assertThat(Body.of("http-1-18", 1000).substring(100)).isNotEqualTo(body.substring(100));
    }

    @Test
    void corruptBodyHasNoName() {
        var body = Body.of("http-1-17", 1000);

        assertThat(Body.name(body.substring(0, 999))).isEmpty();
        assertThat(Body.name(body + "a")).isEmpty();
        assertThat(Body.name(body.replace("17:", "18:"))).isEmpty();
        assertThat(Body.name(body.substring(0, 500) + Body.of("http-1-18", 1000).substring(500)))
                .isEmpty();
        assertThat(Body.name("")).isEmpty();
        assertThat(Body.name("something that somebody else sent")).isEmpty();
    }

    @Test
    void rejectsNameThatCannotBeParsedBack() {
        assertThatThrownBy(() -> Body.of("a:1", 100)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Body.of("", 100)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Body.of("a-1", 2_000_000)).isInstanceOf(IllegalArgumentException.class);
    }
}
