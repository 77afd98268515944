/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory.ConsumerSummary;
import io.quorummq.core.management.Inventory.OldestMessage;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Lists the consumers of a queue. */
public final class DescribeConsumers implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var inventory = queues.inventory();
        var allowed = new AllowedMember(queues, params);

        var all = inventory.consumers(params.required("queueName"));
        return ListRequest.of(params, inventory)
                .page(
                        "consumerList",
                        all,
                        consumer -> consumer.peer().words(),
                        consumer -> allowed.of(
                                members(consumer),
                                AllowedMember.MANAGE,
                                rights -> !consumer.id().isEmpty()
                                        && rights.mayCloseConsumersOf(
                                                consumer.peer().user())))
                .completedReply();
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toAnyQueue(params);
    }

    private static ResponseBuilder members(ConsumerSummary consumer) {
        var oldest = consumer.oldest();
        return new ResponseBuilder()
                .put("consumerId", consumer.id())
                .put("connectionId", consumer.connectionId())
                .peer(consumer.peer())
                .put("selector", consumer.selector())
                .put("held", consumer.held())
                .put(
                        "oldestMsgId",
                        oldest.map(message -> message.id().toString()).orElse(""))
                .put(
                        "unacknowledgedSinceMillis",
                        oldest.map(OldestMessage::since).orElse(0L))
                .put("lastAcknowledgedMillis", consumer.lastAcknowledged())
                .flag("stuck", oldest.filter(OldestMessage::isStuck).isPresent());
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
