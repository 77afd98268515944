/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.ClientHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentMap;
import java.util.random.RandomGenerator;

/**
 * A behavior of consumers in the fault-injection test that lets the leases (visibility
 * timeouts) of some messages expire. When such a message is redelivered to any consumer, that consumer first tries to
 * delete it with the expired receipt handle, which must be rejected.
 *
 * @param percent the percentage of messages whose leases are left to expire
 * @param expiringHandles the receipt handles of those leases, by message ID, shared by all consumers of the queue
 */
record LeaseExpiryBehavior(
        int percent,
        HandleDeleter broker,
        ConcurrentMap<String, String> expiringHandles,
        ClientHistory history,
        RandomGenerator random)
        implements ConsumerBehavior {
    @Override
    public List<ReceivedLoadMessage> selectForDeletion(String consumer, List<ReceivedLoadMessage> received)
            throws Exception {
        var wanted = new ArrayList<ReceivedLoadMessage>();
        for (var one : received) {
            var old = expiringHandles.remove(one.id());
            if (old != null && broker.isDeleted(old)) {
                ReceivedLoadMessage.names(List.of(one)).forEach(history::staleHandleAccepted);
            }
            if (random.nextInt(100) < percent) {
                expiringHandles.put(one.id(), one.handle());
            } else {
                wanted.add(one);
            }
        }
        return wanted;
    }

    /** The broker operation that this behavior needs. */
    interface HandleDeleter {
        /** Deletes a message by its receipt handle. Returns false if the broker rejects the handle as stale. */
        boolean isDeleted(String handle) throws Exception;
    }
}
