/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The CMQ API action that receives a batch of messages and hides them from other consumers for the visibility timeout. It
 * can wait for the first one to arrive (long polling).
 */
public final class BatchReceiveMessage implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var most = params.integer("numOfMsg").orElseThrow(() -> CmqError.MISSING_PARAMETER.naming("numOfMsg"));
        return MessageParams.receive(queue, most, params, caller)
                .thenApply(messages -> Reply.of(
                        "msgInfoList",
                        messages.stream()
                                .map(message -> MessageParams.members(message, queue))
                                .toList()));
    }

    @Override
    public Optional<Duration> pollingTime(RequestParams params) {
        return Optional.of(MessageParams.pollingTime(params));
    }

    @Override
    public CmqError failure() {
        return CmqError.RECEIVE_FAILED;
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.RECEIVE;
    }
}
