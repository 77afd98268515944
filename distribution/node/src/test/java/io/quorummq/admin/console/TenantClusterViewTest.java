/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.core.queue.UnreadableStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TenantClusterViewTest {
    @Test
    void warningsThatNameQueuesAreLeftOut() {
        var status = new ClusterStatus(
                "c", List.of(), List.of("a disk is full", UnreadableStatus.WARNING_PREFIX + "0: acme.orders"), 1);

        assertThat(TenantClusterView.withoutNames(status).warnings()).containsExactly("a disk is full");
    }
}
