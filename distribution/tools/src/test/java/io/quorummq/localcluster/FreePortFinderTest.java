/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.TestSeed;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs alone, because it needs ports to stay free, and other tests open sockets and start processes. */
@Isolated
final class FreePortFinderTest {
    @Test
    void reservedPortsAreNotChosenAgainAlthoughNothingListensOnThem() throws IOException {
        var seed = TestSeed.get();
        try (var reservation = FreePortFinder.reserve(3, new Random(seed))) {
            assertThat(FreePortFinder.areFree(reservation.offset(), 3)).isTrue();
            assertThat(FreePortFinder.offset(3, new Random(seed))).isNotEqualTo(reservation.offset());
        }
    }
}
