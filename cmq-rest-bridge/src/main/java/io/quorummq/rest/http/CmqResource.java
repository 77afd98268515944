/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.header.TraceHeaders;
import io.quorummq.rest.request.ApiResponse;
import io.quorummq.rest.request.AuthenticatedRequest;
import io.quorummq.rest.request.RequestRouter;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.Suspended;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.server.Request;

/**
 * The single JAX-RS resource of the API, which serves every path that the SDKs use. It parses a request, verifies its
 * signature and dispatches it.
 */
@Path("{path: .*}")
@Produces("application/json;charset=utf-8")
public final class CmqResource {
    private final RequestRouter requests;
    private final RequestAuthenticator authentication;
    private final JsonResponseCodec answers;
    private final RouteResolver routes;
    private final V3RequestHandler v3;

    CmqResource(
            RequestRouter requests,
            RequestAuthenticator authentication,
            JsonResponseCodec answers,
            RouteResolver routes,
            V3RequestHandler v3) {
        this.v3 = v3;
        this.routes = routes;
        this.requests = requests;
        this.authentication = authentication;
        this.answers = answers;
    }

    /** Handles a request whose parameters are in the query string. */
    @GET
    public void get(ContainerRequestContext context, @Suspended AsyncResponse response) {
        handle(context, new byte[0], response);
    }

    /**
     * Handles a request whose parameters are in the body, regardless of the declared content type. The query string is
     * ignored.
     */
    @POST
    public void post(ContainerRequestContext context, @Suspended AsyncResponse response) throws IOException {
        handle(context, context.getEntityStream().readAllBytes(), response);
    }

    private void handle(ContainerRequestContext context, byte[] body, AsyncResponse response) {
        var http = (Request) context.getProperty(Request.class.getName());
        var written = V3RequestHandler.isV3Request(http) ? v3.handle(http, body) : new V2Call(http).process(body);
        written.whenComplete((json, bug) -> {
            if (bug == null) {
                response.resume(json);
            } else {
                response.resume(bug);
            }
        });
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
            return answer instanceof ApiResponse.Local own
                    ? answers.write(own.reply(), id, clientRequestId)
                    : ((ApiResponse.Forwarded) answer).written();
        }
    }
}
