/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class TestSeedTest {
    @Test
    void secondAttemptGetsSameSeed() {
        var first = TestSeed.get();

        assertThat(TestSeed.get()).isEqualTo(first);
    }

    @Test
    void systemPropertyOverridesSeed() {
        var original = (Properties) System.getProperties().clone();
        System.setProperty("quorummq.test.seed", "-12345678901");
        try {
            assertThat(TestSeed.get()).isEqualTo(-12_345_678_901L);
        } finally {
            System.setProperties(original);
        }
    }
}
