/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class TestSeedTest {
    private final Properties original = (Properties) System.getProperties().clone();

    @AfterEach
    void restoreProperties() {
        System.setProperties(original);
    }

    @Test
    void seedIsConstantByDefault() {
        System.clearProperty(TestSeed.PROPERTY);

        assertThat(TestSeed.get()).isEqualTo(1);
    }

    @Test
    void systemPropertyOverridesSeed() {
        System.setProperty("quorummq.test.seed", "-12345678901");

        assertThat(TestSeed.get()).isEqualTo(-12_345_678_901L);
    }
}
