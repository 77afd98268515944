/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.util.List;

/**
 * Receives the messages of a topic subscription in the fault-injection test. It renames each
 * message after the subscription, because the history tracks every subscription's copy separately.
 */
record SubscriberClient(LoadSubscription subscription, ReceivingClient client) implements ReceivingClient {
    @Override
    public List<ReceivedLoadMessage> receive() throws Exception {
        return client.receive().stream()
                .map(one -> one.as(subscription::copyOf))
                .toList();
    }

    @Override
    public List<ReceivedLoadMessage> delete(List<ReceivedLoadMessage> received) throws Exception {
        return client.delete(received);
    }

    @Override
    public void recover() {
        client.recover();
    }

    @Override
    public void close() {
        client.close();
    }
}
