/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.torture.history.GroupHistory;
import io.quorummq.torture.history.GroupHistory.Receipt;
import io.quorummq.torture.history.InconsistentHistoryException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A worker of the fault-injection test that competes with others for the messages of a queue
 * with ordered groups. It either extends every lease and holds the message, or deletes most messages immediately and
 * releases or abandons the others.
 */
final class GroupConsumer implements LoadWorkerGroup.WorkerTask {
    private static final Duration WAIT = Duration.ofSeconds(2);
    private static final Duration EXTENSION = Duration.ofSeconds(15);
    /** Longer than the original lease and a failover together. */
    private static final Duration HOLD = Duration.ofSeconds(11);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int RELEASED_PERCENT = 10;
    private static final int ABANDONED_PERCENT = 3;

    private final boolean extendsLeases;
    private final CmqCaller caller;
    private final ConsumerControl control;
    private final GroupHistory history;
    private final LoadRecorders recorders;
    private final RandomGenerator random;

    GroupConsumer(
            boolean extendsLeases,
            CmqCaller caller,
            ConsumerControl control,
            GroupHistory history,
            LoadRecorders recorders,
            RandomGenerator random) {
        this.extendsLeases = extendsLeases;
        this.caller = caller;
        this.control = control;
        this.history = history;
        this.recorders = recorders;
        this.random = random;
    }

    @Override
    public void run() throws InterruptedException {
        while (!control.workers().isStopped()) {
            control.gate().awaitOpen();
            try {
                var asked = history.now();
                var received = caller.call(cmq -> cmq.receiveMessage(LoadQueues.GROUPED, WAIT));
                if (received.isPresent()) {
                    process(received.get(), asked);
                }
            } catch (InconsistentHistoryException | NumberFormatException e) {
                throw e;
            } catch (Exception e) {
                recorders.failed(LoadQueues.GROUPED + " consumer", e);
                control.workers().pause(POLL_NANOS);
            }
        }
    }

    private void process(ReceivedMessage message, long asked) throws Exception {
        var receipt = history.received(
                Integer.parseInt(message.body()), message.dequeueCount(), asked, LoadQueues.GROUPED_LEASE);
        var handle = message.receiptHandle();
        var percent = random.nextInt(100);
        if (control.isDraining()) {
            delete(handle, receipt);
        } else if (extendsLeases) {
            extendAndHold(handle, receipt);
            delete(handle, receipt);
        } else if (percent < RELEASED_PERCENT) {
            change("ReleaseMessage", handle, "delaySeconds", random.nextInt(2));
        } else if (percent >= RELEASED_PERCENT + ABANDONED_PERCENT) {
            delete(handle, receipt);
        }
    }

    private void extendAndHold(String handle, Receipt receipt) throws Exception {
        var asked = history.now();
        change("ExtendLease", handle, "visibilityTimeout", EXTENSION.toSeconds());
        history.extended(receipt, asked, EXTENSION);
        var isRunning = true;
        while (isRunning && !control.isDraining() && history.now() - asked < HOLD.toNanos()) {
            isRunning = control.workers().pause(POLL_NANOS);
        }
    }

    private void change(String action, String handle, String parameter, long seconds) throws Exception {
        var parameters =
                Map.of("queueName", LoadQueues.GROUPED, "receiptHandle", handle, parameter, Long.toString(seconds));
        caller.call(cmq -> cmq.call(action, parameters));
    }

    private void delete(String handle, Receipt receipt) throws Exception {
        history.deleting(receipt);
        if (new HttpReceivingClient(caller, LoadQueues.GROUPED).isDeleted(handle)) {
            history.deleted(receipt);
        } else {
            history.deleteRejected(receipt);
        }
    }
}
