/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Sends the messages of the fault-injection test to a queue through the CMQ HTTP API. */
final class HttpSendingClient implements SendingClient {
    private final CmqCaller caller;
    private final String queue;

    HttpSendingClient(CmqCaller caller, String queue) {
        this.caller = caller;
        this.queue = queue;
    }

    @Override
    public void send(String body, Duration delay) throws Exception {
        caller.call(cmq -> cmq.sendMessage(queue, body, delay));
    }

    @Override
    public void sendOnce(String body, String id) throws Exception {
        var parameters = Map.of("queueName", queue, "msgBody", body, "deduplicationId", id);
        caller.call(cmq -> cmq.call("SendMessage", parameters));
    }

    @Override
    public void sendAtomically(List<String> bodies, Duration delay, Runnable beforeCommit) throws Exception {
        beforeCommit.run();
        caller.call(cmq -> cmq.batchSendMessage(queue, bodies, delay));
    }

    /** Does nothing, because the next call already goes to another node. */
    @Override
    public void recover() {}

    @Override
    public void close() {}
}
