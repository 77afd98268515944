/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.History;
import java.util.List;
import java.util.random.RandomGenerator;

/** A consumer behavior that occasionally rolls back, so that the received messages are redelivered immediately. */
record GivesBack(JmsReceivingClient client, History history, RandomGenerator random) implements Habit {
    private static final int PERCENT = 5;

    @Override
    public List<Received> wanted(String consumer, List<Received> received) throws Exception {
        if (random.nextInt(100) >= PERCENT) {
            return received;
        }
        history.releasing(consumer, Received.names(received));
        client.giveBack();
        return List.of();
    }
}
