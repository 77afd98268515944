/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.TestSeed;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs alone, because a process that another test is starting inherits the sockets of a probe for a moment. */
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
