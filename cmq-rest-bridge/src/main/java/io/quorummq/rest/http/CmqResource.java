/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.rest.action.Params;
import io.quorummq.rest.request.Answer;
import io.quorummq.rest.request.CheckedRequest;
import io.quorummq.rest.request.Requests;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.container.AsyncResponse;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.Suspended;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.HostPort;

/**
 * The single JAX-RS resource of the API, which serves every path that the SDKs use. It parses a request, verifies its
 * signature and dispatches it.
 */
@Path("{path: .*}")
@Produces("application/json;charset=utf-8")
public final class CmqResource {
    private final Requests requests;
    private final Authentication authentication;
    private final JsonAnswers answers;
    private final OptionalInt tcpPort;
    private final V3Calls v3;

    CmqResource(
            Requests requests, Authentication authentication, JsonAnswers answers, OptionalInt tcpPort, V3Calls v3) {
        this.v3 = v3;
        this.tcpPort = tcpPort;
        this.requests = requests;
        this.authentication = authentication;
        this.answers = answers;
    }

    /** Handles a request whose parameters are in the query string. */
    @GET
    public void get(ContainerRequestContext context, @Suspended AsyncResponse response) {
        answer(context, new byte[0], response);
    }

    /**
     * Handles a request whose parameters are in the body, regardless of the declared content type. The query string is
     * ignored.
     */
    @POST
    public void post(ContainerRequestContext context, @Suspended AsyncResponse response) throws IOException {
        answer(context, context.getEntityStream().readAllBytes(), response);
    }

    private void answer(ContainerRequestContext context, byte[] body, AsyncResponse response) {
        var http = (Request) context.getProperty(Request.class.getName());
        var written = V3Calls.isOne(http) ? v3.answer(http, body) : new Call(CmqRequest.of(http)).answer(body);
        written.whenComplete((json, bug) -> {
            if (bug == null) {
                response.resume(json);
            } else {
                response.resume(bug);
            }
        });
    }

    /** The state of one API 2.0 request while it is being processed. */
    private final class Call {
        private final long id = requests.nextId();
        private final CmqRequest request;

        private long clientRequestId;

        Call(CmqRequest request) {
            this.request = request;
        }

        CompletionStage<byte[]> answer(byte[] body) {
            return requests.answer(
                            id,
                            request.connection(),
                            () -> request.method().equals("GET")
                                    ? checked(request.query().getBytes(StandardCharsets.UTF_8), "query")
                                    : checked(body, "body"))
                    .thenApply(this::write);
        }

        private CheckedRequest checked(byte[] form, String what) {
            var params = new Params(FormParser.parse(form, what));
            clientRequestId = params.unsignedLong("clientRequestId").orElse(0L);
            authentication.check(request, params);
            return new CheckedRequest(id, clientRequestId, params.required("Action"), params.all(), route());
        }

        /** Returns the endpoint that route queries report, which the TCP SDK then connects to. */
        private String route() {
            return tcpPort.isEmpty() || request.host().isEmpty()
                    ? request.host()
                    : new HostPort(request.host()).getHost() + ":" + tcpPort.getAsInt();
        }

        private byte[] write(Answer answer) {
            return answer instanceof Answer.Own own
                    ? answers.write(own.reply(), id, clientRequestId)
                    : ((Answer.Forwarded) answer).written();
        }
    }
}
