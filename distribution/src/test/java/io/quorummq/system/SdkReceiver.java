/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import com.qcloud.cmq.Message;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Receives and deletes messages with the published SDK in the background, ignoring failed calls, until it is stopped.
 */
final class SdkReceiver implements AutoCloseable {
    private static final int CALL_MINUTES_MAX = 1;

    private final SdkQueue queue;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Future<Set<String>> received;
    private volatile boolean isStopped;

    SdkReceiver(SdkQueue queue) {
        this.queue = queue;
        this.received = thread.submit(this::receive);
    }

    private Set<String> receive() {
        var bodies = new HashSet<String>();
        var deleted = new HashSet<String>();
        while (!isStopped) {
            try {
                var messages = queue.receive();
                for (var message : messages) {
                    requireNew(message, deleted);
                    bodies.add(message.msgBody);
                }
                if (!messages.isEmpty()) {
                    queue.delete(messages);
                    messages.forEach(message -> deleted.add(message.msgId));
                }
            } catch (Exception unanswered) {
                // Ignore the failure; the next call goes to the next node.
            }
        }
        return bodies;
    }

    private static void requireNew(Message message, Set<String> deleted) {
        if (deleted.contains(message.msgId)) {
            throw new AssertionError("deleted, and received again: " + message.msgBody);
        }
    }

    /** Stops the receiver and returns the bodies of all messages received. */
    Set<String> received() throws Exception {
        isStopped = true;
        return received.get(CALL_MINUTES_MAX, TimeUnit.MINUTES);
    }

    @Override
    public void close() {
        isStopped = true;
        thread.shutdownNow();
    }
}
