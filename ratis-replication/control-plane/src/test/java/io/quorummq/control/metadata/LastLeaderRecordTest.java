/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LastLeaderRecordTest {
    private static final BrokerConfigFingerprint BEHAVIOUR = new BrokerConfigFingerprint("0123456789abcdef", 10L << 20);

    @Test
    void survivesSerializationRoundTrip() {
        for (int level = 1; level <= 3; level++) {
            var last = new LastLeaderRecord("n3", BEHAVIOUR, level, 0);

            assertThat(LastLeaderRecord.of(last.text())).isEqualTo(last);
        }
    }

    @Test
    void parsesFirstReleaseRecordAsLevelOne() {
        assertThat(LastLeaderRecord.of("leader=n3\nhash=0123456789abcdef\njournal-file-bytes=10485760\n"))
                .isEqualTo(new LastLeaderRecord("n3", BEHAVIOUR, 1, 0));
    }
}
