/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.InconsistentHistoryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A worker of the fault-injection test that receives from one queue through one client, and
 * deletes each message either immediately or when it is redelivered.
 */
final class QueueConsumer implements LoadWorkerGroup.WorkerTask {
    /** Like a real application, the client backs off while the cluster is down. */
    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String name;
    private final ReceivingClient client;
    private final ConsumerBehavior habit;
    private final @Nullable Duration lease;
    private final boolean isAlone;
    private final ConsumerControl shift;
    private final LoadRecorders witness;

    /**
     * Creates a consumer that runs until it is stopped, and then closes the client.
     *
     * @param lease how long a received message is hidden from other consumers, or null if the protocol has no
     *     leases
     * @param isAlone whether this is the only consumer of its queue, so that it sees each producer's messages in
     *     order
     */
    QueueConsumer(
            String name,
            ReceivingClient client,
            ConsumerBehavior habit,
            @Nullable Duration lease,
            boolean isAlone,
            ConsumerControl shift,
            LoadRecorders witness) {
        this.name = name;
        this.client = client;
        this.habit = habit;
        this.lease = lease;
        this.isAlone = isAlone;
        this.shift = shift;
        this.witness = witness;
    }

    @Override
    public void run() throws InterruptedException {
        if (isAlone) {
            witness.history().ordered(name);
        }
        var reconnections = shift.reconnections();
        try (client) {
            while (!shift.workers().isStopped()) {
                shift.gate().awaitOpen();
                if (reconnections != shift.reconnections()) {
                    reconnections = shift.reconnections();
                    client.close();
                }
                receiveSome();
            }
        }
    }

    private void receiveSome() throws InterruptedException {
        var asked = witness.history().now();
        try {
            var received = client.receive();
            received.forEach(one -> recordDelivery(one, asked));
            var wanted = shift.isDraining() ? received : habit.selectForDeletion(name, received);
            if (!wanted.isEmpty()) {
                delete(wanted);
            }
        } catch (InconsistentHistoryException e) {
            throw e;
        } catch (Exception e) {
            witness.history().disturbed(asked);
            if (isAlone) {
                witness.history().ordered(name);
            }
            witness.failed(name, e);
            if (shift.workers().pause(PAUSE_AFTER_FAILURE_NANOS)) {
                client.recover();
            }
        }
    }

    private void recordDelivery(ReceivedLoadMessage received, long asked) {
        shift.received();
        var message = received.name();
        if (message != null) {
            witness.history().received(name, message, asked, lease);
        } else {
            witness.history().corrupt(name, received.body());
        }
    }

    private void delete(List<ReceivedLoadMessage> wanted) throws Exception {
        witness.history().deleting(name, ReceivedLoadMessage.names(wanted));
        var deleted = new ArrayList<>(wanted);
        var refused = client.delete(wanted);
        deleted.removeAll(refused);
        witness.history().deleteRejected(name, ReceivedLoadMessage.names(refused));
        witness.history().deleted(name, ReceivedLoadMessage.names(deleted));
    }
}
