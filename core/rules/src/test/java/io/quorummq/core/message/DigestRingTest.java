/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.message.DigestRing.Digest;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class DigestRingTest {
    /** Every seventh digest shares a bucket, and neighbors differ only in their last bits. */
    private static Digest digest(int number) {
        return new Digest(number % 7 == 0 ? 0 : (number / 2) * 0x9E3779B97F4A7C15L, number);
    }

    @Test
    void findsExactlyTheEntriesBetweenTheOldestAndTheNewestWhileItGrowsAndShrinks() {
        var ring = new DigestRing();
        var first = 0;
        var end = 0;
        for (var round = 0; round < 200; round++) {
            for (var i = round % 50 < 30 ? 40 : 3; i > 0; i--, end++) {
                ring.add(digest(end), end);
            }
            var removed = Math.min(end - first, round % 50 < 30 ? 11 : 60);
            ring.removeOldest(removed);
            first += removed;

            assertThat(ring.size()).isEqualTo(end - first);
            for (var number = Math.max(0, first - 100); number < end + 5; number++) {
                assertThat(ring.find(digest(number)))
                        .isEqualTo(number >= first && number < end ? OptionalLong.of(number) : OptionalLong.empty());
            }
        }
    }
}
