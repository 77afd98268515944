/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.DeleteFailure;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Receives leased messages for the fault-injection test through the CMQ HTTP API. */
final class HttpReceivingClient implements ReceivingClient, LeaseExpiryBehavior.HandleDeleter {
    private static final int OUTDATED_HANDLE = 4430;
    private static final int BATCH = 16;
    private static final Duration WAIT = Duration.ofSeconds(2);

    private final CmqCaller caller;
    private final String queue;

    HttpReceivingClient(CmqCaller caller, String queue) {
        this.caller = caller;
        this.queue = queue;
    }

    @Override
    public List<ReceivedLoadMessage> receive() throws Exception {
        return caller.call(cmq -> cmq.batchReceiveMessage(queue, BATCH, WAIT)).stream()
                .map(ReceivedLoadMessage::of)
                .toList();
    }

    @Override
    public List<ReceivedLoadMessage> delete(List<ReceivedLoadMessage> received) throws Exception {
        var handles = received.stream().map(ReceivedLoadMessage::handle).toList();
        var refused = caller.call(cmq -> cmq.batchDeleteMessage(queue, handles)).stream()
                .map(DeleteFailure::receiptHandle)
                .collect(Collectors.toSet());
        return received.stream().filter(one -> refused.contains(one.handle())).toList();
    }

    @Override
    public boolean isDeleted(String handle) throws Exception {
        try {
            caller.call(cmq -> cmq.deleteMessage(queue, handle));
            return true;
        } catch (CmqErrorResponseException rejection) {
            if (rejection.code() != OUTDATED_HANDLE) {
                throw rejection;
            }
            return false;
        }
    }

    /** Does nothing, because the next call already goes to another node. */
    @Override
    public void recover() {}

    @Override
    public void close() {}
}
