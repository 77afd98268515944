/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class ChecksummedBodyTest {
    @Test
    void bodyContainsMessageName() {
        var body = ChecksummedBody.of("http-1-17", 1000);

        assertThat(body).hasSize(1000).containsPattern("^[ -~]*$");
        assertThat(ChecksummedBody.name(body)).contains("http-1-17");
        assertThat(ChecksummedBody.name(ChecksummedBody.of("http-1-17", 0))).contains("http-1-17");
        assertThat(ChecksummedBody.of("http-1-18", 1000).substring(100)).isNotEqualTo(body.substring(100));
    }

    @Test
    void corruptBodyHasNoName() {
        var body = ChecksummedBody.of("http-1-17", 1000);

        assertThat(ChecksummedBody.name(body.substring(0, 999))).isEmpty();
        assertThat(ChecksummedBody.name(body + "a")).isEmpty();
        assertThat(ChecksummedBody.name(body.replace("17:", "18:"))).isEmpty();
        assertThat(ChecksummedBody.name(body.substring(0, 500)
                        + ChecksummedBody.of("http-1-18", 1000).substring(500)))
                .isEmpty();
        assertThat(ChecksummedBody.name("")).isEmpty();
        assertThat(ChecksummedBody.name("something that somebody else sent")).isEmpty();
    }

    @Test
    void rejectsNameThatCannotBeParsedBack() {
        assertThatThrownBy(() -> ChecksummedBody.of("a:1", 100)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ChecksummedBody.of("", 100)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ChecksummedBody.of("a-1", 2_000_000)).isInstanceOf(IllegalArgumentException.class);
    }
}
