/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory.ConsumerFigures;
import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/** Lists the consumers of a queue. */
public final class DescribeConsumers implements Action {

    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var inventory = queues.inventory();
        var all = inventory.consumers(params.required("queueName"));
        return Listing.of(params, inventory)
                .page("consumerList", all, consumer -> consumer.peer().words(), DescribeConsumers::members)
                .answer();
    }

    private static Members members(ConsumerFigures consumer) {
        return new Members()
                .peer(consumer.peer())
                .put("selector", consumer.selector())
                .put("held", consumer.held());
    }

    @Override
    public boolean onlyReads() {
        return true;
    }
}
