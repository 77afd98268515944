/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.SelectionActions;
import io.quorummq.rest.api.ProblemType;
import io.quorummq.rest.http.JsonResponseCodec;
import io.quorummq.rest.request.AuthenticatedRequest;
import io.quorummq.rest.request.ClientConnection;
import io.quorummq.rest.request.RequestRouter;
import java.util.HashMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.server.Request;

/**
 * Executes the CMQ actions that the console calls as if they were signed requests of the logged-in user: on the leader
 * and with that user's permissions.
 */
public final class ConsoleActionHandler {
    /**
     * The actions that the console may call. None of them waits for messages, so nothing has to be canceled when the
     * browser disconnects.
     */
    static final Set<String> ALLOWED = Set.of(
            "DescribeOverview",
            "DescribeTenants",
            "DescribeQueues",
            "DescribeTopics",
            "DescribeConsumers",
            "DescribeConnections",
            "DescribeDeadLetters",
            "DescribeMoves",
            "BrowseMessages",
            "ReadMessageBody",
            "ExportMessages",
            "ImportMessages",
            "CancelMessage",
            "RescheduleMessage",
            "TailQueue",
            "TailTopic",
            "MoveMessages",
            "DiscardMessages",
            "CancelMove",
            "PurgeQueue",
            "PauseQueue",
            "ResumeQueue",
            "SetAckTimeout",
            "CloseConsumer",
            "CloseConnection",
            "PutMessage",
            "PublishMessage",
            "DeclareQueue",
            "DeclareTopic",
            "RemoveQueue",
            "CreateQueue",
            "CreateTopic",
            "GetQueueAttributes",
            "PreviewQueueAttributes",
            "SetQueueAttributes",
            "RewindQueue",
            "QueryMessageTrace",
            "DescribeHistory",
            "DescribeAddressSettings",
            "SendMessage",
            "GetTopicAttributes",
            "SetTopicAttributes",
            "RemoveTopic",
            "DescribeSubscriptions",
            "Subscribe",
            "SetSubscriptionAttributes",
            "RetrySubscription",
            "Unsubscribe",
            "CreateTenant",
            "SetTenantAttributes",
            "DeleteTenant");

    private final RequestRouter requests;
    private final JsonResponseCodec answers = new JsonResponseCodec(false);

    public ConsoleActionHandler(RequestRouter requests) {
        this.requests = requests;
    }

    long nextRequestId() {
        return requests.nextId();
    }

    /** Executes an action. The future completes with the CMQ JSON response, or fails with an {@link ActionFailure}. */
    CompletableFuture<byte[]> perform(ConsoleCall call) {
        var action = call.name();
        var exchange = call.exchange();
        if (!ALLOWED.contains(action)) {
            throw ProblemType.NOT_FOUND.because("Unknown console API call " + action + ".");
        }
        var parameters = new HashMap<>(call.form());
        parameters.put("Action", action);
        parameters.put("SecretId", call.by().account());
        if (action.startsWith("Tail")) {
            parameters.put("waitSeconds", "0");
        } else if (action.startsWith("Describe")) {
            parameters.putIfAbsent("withAllowed", "1");
        }
        NativeRequests.mark(action, parameters);
        var id = requests.nextId();
        requests.inFlight().requestStarted();
        Request.addCompletionListener(
                exchange.request(), failure -> requests.inFlight().requestFinished());
        return requests.handle(
                        id,
                        new UnmonitoredConnection(),
                        () -> new AuthenticatedRequest(
                                id,
                                0,
                                SelectionActions.nameOf(action, parameters),
                                parameters,
                                exchange.site().host()))
                .thenApply(answer -> {
                    if (answer.code() != 0) {
                        throw new ActionFailure(requests.decode(answer), call.form(), id);
                    }
                    return answers.writeForClient(answer, id, 0);
                });
    }

    private static final class UnmonitoredConnection implements ClientConnection {
        @Override
        public void watch(Runnable whenClosed) {}

        @Override
        public void stopWatching(Runnable whenClosed) {}
    }
}
