/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Sends a queue back that was consumed to its end, and takes everything once more. */
final class Rewinding {
    private static final String WINDOW = "43200";

    private final CmqCaller caller;
    private final String queue;

    Rewinding(CmqCaller caller, String queue) {
        this.caller = caller;
        this.queue = queue;
    }

    /** Has the queue, which is there, keep everything from now on. */
    void keep() throws Exception {
        caller.make(cmq -> cmq.setQueueAttributes(queue, Map.of("rewindSeconds", WINDOW)));
    }

    void to(Instant since) throws Exception {
        var parameters = Map.of("queueName", queue, "startConsumeTime", Long.toString(since.getEpochSecond()));
        caller.make(cmq -> cmq.call("RewindQueue", parameters));
    }

    /** The names of all that come, until the queue is empty. Then nothing is kept any more. */
    Set<String> takeAll() throws Exception {
        var names = new HashSet<String>();
        var client = new HttpReceivingClient(caller, queue);
        while (Queues.messages(caller, queue) > 0) {
            var received = client.receive();
            names.addAll(Received.names(received));
            if (!received.isEmpty()) {
                client.delete(received);
            }
        }
        caller.make(cmq -> cmq.setQueueAttributes(queue, Map.of("rewindSeconds", "0")));
        return names;
    }
}
