/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory.ConnectionSummary;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Lists the client connections of all protocols except CMQ's. */
public final class DescribeConnections implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var inventory = queues.inventory();
        var allowed = new AllowedMember(queues, params);
        var user = params.text("user");
        var all = inventory.connections().stream()
                .filter(one -> user.isEmpty() || user.get().equals(one.peer().user()))
                .toList();
        return ListRequest.of(params, inventory)
                .page(
                        "connectionList",
                        all,
                        one -> one.peer().words(),
                        one -> allowed.of(
                                members(one),
                                AllowedMember.MANAGE,
                                rights ->
                                        rights.mayCloseConnectionsOf(one.peer().user())))
                .completedReply();
    }

    @Override
    public Route route(RequestParams params) {
        return ListRequest.merged(params, "connectionList", () -> ListMerger.byNumber("sinceMillis"));
    }

    private static ResponseBuilder members(ConnectionSummary connection) {
        return new ResponseBuilder()
                .put("connectionId", connection.id())
                .peer(connection.peer())
                .put("sessions", connection.sessions())
                .put("consumers", connection.consumers())
                .put("producers", connection.producers())
                .flag("tls", connection.isTls())
                .put("sentTotal", connection.sent())
                .put("deliveredTotal", connection.delivered());
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
