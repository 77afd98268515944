/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.header.TraceHeaders;
import io.quorummq.rest.request.ApiResponse;
import io.quorummq.rest.request.AuthenticatedRequest;
import io.quorummq.rest.request.RequestRouter;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.server.Request;

/** Parses a request to version 2 or 3 of the CMQ API, verifies its signature and dispatches it. */
record CmqRequestHandler(
        RequestRouter requests,
        RequestAuthenticator authentication,
        JsonResponseCodec answers,
        RouteResolver routes,
        V3RequestHandler v3) {

    /**
     * Returns the JSON response, which may report an error. The parameters of a POST request are in its body, regardless
     * of the declared content type, and its query string is ignored.
     */
    CompletionStage<byte[]> handle(Request http, byte[] body) {
        return V3RequestHandler.isV3Request(http) ? v3.handle(http, body) : new V2Call(http).process(body);
    }

    /** Returns the JSON response to an unsigned API 2.0 request of a user who has logged in. */
    CompletionStage<byte[]> handleFor(String account, Request http, byte[] body) {
        var id = requests.nextId();
        var request = CmqRequest.of(http);
        return requests.handle(id, request.connection(), () -> {
                    var parameters = new HashMap<>(FormParser.parse(body, "body"));
                    parameters.put("SecretId", account);
                    var action = new RequestParams(parameters).required("Action");
                    return new AuthenticatedRequest(id, 0, action, parameters, routes.endpointFor(request.host()));
                })
                .thenApply(response -> answers.writeForClient(response, id, 0));
    }

    /** The state of one API 2.0 request while it is being processed. */
    private final class V2Call {
        private final long id = requests.nextId();
        private final Request http;
        private final CmqRequest request;

        private long clientRequestId;
        private boolean isRouteQuery;

        V2Call(Request http) {
            this.http = http;
            this.request = CmqRequest.of(http);
        }

        CompletionStage<byte[]> process(byte[] body) {
            return requests.handle(
                            id,
                            request.connection(),
                            () -> request.method().equals("GET")
                                    ? parseAndAuthenticate(request.query().getBytes(StandardCharsets.UTF_8), "query")
                                    : parseAndAuthenticate(body, "body"))
                    .thenApply(this::write);
        }

        private AuthenticatedRequest parseAndAuthenticate(byte[] form, String what) {
            var params = new RequestParams(FormParser.parse(form, what));
            clientRequestId = params.unsignedLong("clientRequestId").orElse(0L);
            authentication.check(request, params);
            var parameters = TraceHeaders.addTo(params.all(), http.getHeaders()::getValuesList);
            var action = params.required("Action");
            isRouteQuery = RouteResolver.isRouteQuery(action);
            return new AuthenticatedRequest(
                    id, clientRequestId, action, parameters, routes.endpointFor(request.host()));
        }

        private byte[] write(ApiResponse response) {
            var answer = isRouteQuery ? routes.withAllNodes(response, http, request.host()) : response;
            return answers.writeForClient(answer, id, clientRequestId);
        }
    }
}
