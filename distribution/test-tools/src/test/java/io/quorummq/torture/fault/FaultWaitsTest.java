/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class FaultWaitsTest {
    @Test
    void safetyConditionFailsARunThatIgnoresAllOutages() {
        var ignoresEverything = (FaultContext) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {FaultContext.class}, (proxy, method, arguments) -> null);

        assertThatThrownBy(() ->
                        FaultWaits.require(ignoresEverything, Duration.ZERO, () -> "n1 is still running", () -> false))
                .isInstanceOf(FaultFailure.class)
                .hasMessage("after 0 s n1 is still running");
    }
}
