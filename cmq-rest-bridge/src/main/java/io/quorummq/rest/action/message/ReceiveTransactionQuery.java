/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Returns a producer's unconfirmed transactional (half) messages that it must now commit or roll back, optionally
 * waiting for the first one. CMQ offers this operation only over TCP.
 */
public final class ReceiveTransactionQuery implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var halfMessages = queue.halfMessages();
        return MessageParams.poll(
                        queue,
                        params,
                        caller,
                        wait -> halfMessages.queries(
                                caller.account(), queue.limits().batchMessages(), wait))
                .thenApply(queries -> Reply.of(
                        "queryList",
                        queries.stream()
                                .map(query -> Map.of("msgId", query.id().toString(), "queryCount", query.count()))
                                .toList()));
    }

    @Override
    public Optional<Duration> pollingTime(RequestParams params) {
        return Optional.of(MessageParams.pollingTime(params));
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.RECEIVE;
    }
}
