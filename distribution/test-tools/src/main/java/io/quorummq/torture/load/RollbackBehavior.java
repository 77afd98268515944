/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.ClientHistory;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A behavior of consumers in the fault-injection test that occasionally rolls back, so that
 * the received messages are redelivered immediately.
 */
record RollbackBehavior(JmsReceivingClient client, ClientHistory history, RandomGenerator random)
        implements ConsumerBehavior {
    private static final int PERCENT = 5;

    @Override
    public List<ReceivedLoadMessage> selectForDeletion(String consumer, List<ReceivedLoadMessage> received)
            throws Exception {
        if (random.nextInt(100) >= PERCENT) {
            return received;
        }
        history.releasing(consumer, ReceivedLoadMessage.names(received));
        client.rollBackReceived();
        return List.of();
    }
}
