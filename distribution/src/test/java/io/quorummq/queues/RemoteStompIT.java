/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import io.quorummq.testing.RemoteMode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs the tests of STOMP clients again in {@link RemoteMode}. */
final class RemoteStompIT {
    /** This expects the error with which the queue's shard rejects a send. */
    private static final Set<String> FOR_ONE_SHARD = Set.of("tenantCannotSendToAnEmptyQueueName");

    @Test
    void clientsCannotTellThatTheirQueuesAreOnAnotherShard() {
        RemoteMode.runInTurn(List.of(StompTest.class), FOR_ONE_SHARD);
    }
}
