/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory.ConnectionFigures;
import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/** Lists the client connections of all protocols except CMQ's. */
public final class DescribeConnections implements Action {

    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var inventory = queues.inventory();
        return Listing.of(params, inventory)
                .page(
                        "connectionList",
                        inventory.connections(),
                        one -> one.peer().words(),
                        DescribeConnections::members)
                .answer();
    }

    private static Members members(ConnectionFigures connection) {
        return new Members()
                .put("connectionId", connection.id())
                .peer(connection.peer())
                .put("sessions", connection.sessions())
                .put("consumers", connection.consumers());
    }

    @Override
    public boolean onlyReads() {
        return true;
    }
}
