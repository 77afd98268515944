/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests when a backup is stopped. */
final class FreeSpaceGuardTest {
    private static final int MB = 1 << 20;

    private final AtomicLong free = new AtomicLong(110L * MB);
    private final AtomicBoolean isStopping = new AtomicBoolean();
    private final FreeSpaceGuard guard = new FreeSpaceGuard(free::get, 100L * MB, isStopping::get);

    @Test
    void backupUsesTheSpareSpaceAndNoMore() {
        assertThatThrownBy(() -> {
                    while (free.get() > 0) {
                        guard.beforeWrite(MB);
                        free.addAndGet(-MB);
                    }
                })
                .isInstanceOf(IOException.class)
                .hasMessageContaining("100 MB must stay free");

        assertThat(free).hasValue(100L * MB);
        assertThat(guard.rejection()).isPresent();
    }

    @Test
    void shutdownStopsTheNextWrite() throws IOException {
        guard.beforeWrite(1);

        isStopping.set(true);

        assertThatThrownBy(() -> guard.beforeWrite(1)).hasMessage("the node is stopping");
    }
}
