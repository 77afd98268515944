/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.RemoteMode;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs the tests of reconnecting clients again in {@link RemoteMode}. */
@LongGroup.Shards
final class RemoteReconnectIT {
    @Test
    void consumersOfAnotherShardReturn() {
        RemoteMode.run(ReconnectTest.class, Set.of());
    }
}
