/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.core.credential.Credential;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.SelectionActions;
import io.quorummq.rest.http.JsonResponseCodec;
import io.quorummq.rest.request.AuthenticatedRequest;
import io.quorummq.rest.request.ClientConnection;
import io.quorummq.rest.request.RequestRouter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpStatus;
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
            "DeleteTopic",
            "DescribeSubscriptions",
            "Subscribe",
            "SetSubscriptionAttributes",
            "ClearSubscriptionFilterTags",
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

    /** Executes an action. The future completes with the CMQ JSON response, which may be an error response. */
    CompletableFuture<byte[]> call(String action, Credential user, Map<String, String> form, ConsoleExchange exchange) {
        if (!ALLOWED.contains(action)) {
            throw new ConsoleException(HttpStatus.NOT_FOUND_404, "Unknown console API call " + action + ".");
        }
        var parameters = new HashMap<>(form);
        parameters.put("Action", action);
        parameters.put("SecretId", user.account());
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
                .thenApply(answer -> answers.writeForClient(answer, id, 0));
    }

    private static final class UnmonitoredConnection implements ClientConnection {
        @Override
        public void watch(Runnable whenClosed) {}

        @Override
        public void stopWatching(Runnable whenClosed) {}
    }
}
