/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Rewinds a fully consumed queue and consumes all of its messages again, so that the fault-injection test
 * can verify message replay.
 */
final class QueueRewinder {
    private static final String WINDOW = "43200";

    private final CmqCaller caller;
    private final String queue;

    QueueRewinder(CmqCaller caller, String queue) {
        this.caller = caller;
        this.queue = queue;
    }

    /** Makes the existing queue retain all consumed messages from now on. */
    void enableRetention() throws Exception {
        caller.callIdempotent(cmq -> cmq.setQueueAttributes(queue, Map.of("rewindSeconds", WINDOW)));
    }

    void rewindTo(Instant since) throws Exception {
        var parameters = Map.of("queueName", queue, "startConsumeTime", Long.toString(since.getEpochSecond()));
        caller.callIdempotent(cmq -> cmq.call("RewindQueue", parameters));
    }

    /** Consumes until the queue is empty and returns the names of the messages. Then disables the retention. */
    Set<String> takeAll() throws Exception {
        var names = new HashSet<String>();
        var client = new HttpReceivingClient(caller, queue);
        while (LoadQueues.messages(caller, queue) > 0) {
            var received = client.receive();
            names.addAll(ReceivedLoadMessage.names(received));
            if (!received.isEmpty()) {
                client.delete(received);
            }
        }
        caller.callIdempotent(cmq -> cmq.setQueueAttributes(queue, Map.of("rewindSeconds", "0")));
        return names;
    }
}
