/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.RemoteMode;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs the tests of STOMP clients again in {@link RemoteMode}. */
@LongGroup.Shards
final class RemoteStompIT {
    /** This expects the error with which the queue's shard rejects a send. */
    private static final Set<String> FOR_ONE_SHARD = Set.of("tenantCannotSendToAnEmptyQueueName");

    @Test
    void clientsCannotTellThatTheirQueuesAreOnAnotherShard() {
        RemoteMode.run(StompTest.class, FOR_ONE_SHARD);
    }
}
