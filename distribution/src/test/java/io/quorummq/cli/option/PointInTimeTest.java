/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PointInTimeTest {
    private static final ZoneId SHANGHAI = ZoneId.of("Asia/Shanghai");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-02T13:10:06,289",
                "2027-01-02 13:10:06.289",
                "2027-01-02T13:10:06.289+0800",
                "2027-01-02 13:10:06.289+08:00",
                "2027-01-02 13:10:06.289000000 +0800",
                "2027-01-02T00:10:06,289-05",
                "2027-01-02t05:10:06.289z",
                "2027-01-02 05:10:06.289 UTC",
                "20270102T051006.289Z"
            })
    void spellingsOfLogsAndIsoAreAccepted(String text) {
        assertThat(new PointInTime(text).at(Instant.EPOCH, SHANGHAI)).isEqualTo("2027-01-02T05:10:06.289Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"+999999999-01-01T00:00:00Z", "2027-02-30T00:00", "2027-01-02T13:10+99", "yesterday"})
    void otherTextsAreRejectedWithTheAllowedForms(String text) {
        assertThatThrownBy(() -> new PointInTime(text).at(Instant.EPOCH, SHANGHAI))
                .hasMessageContaining(PointInTime.FORMS);
    }
}
