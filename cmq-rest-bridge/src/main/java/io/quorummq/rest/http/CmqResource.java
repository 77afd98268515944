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

/** The one resource of the API, on every path that SDKs use: parses a request, checks its signature, has it answered. */
@Path("{path: .*}")
@Produces("application/json;charset=utf-8")
public final class CmqResource {
    private final Requests requests;
    private final Authentication authentication;
    private final JsonAnswers answers;
    private final OptionalInt tcpPort;

    CmqResource(Requests requests, Authentication authentication, JsonAnswers answers, OptionalInt tcpPort) {
        this.tcpPort = tcpPort;
        this.requests = requests;
        this.authentication = authentication;
        this.answers = answers;
    }

    /** A request whose parameters are its query. */
    @GET
    public void get(ContainerRequestContext context, @Suspended AsyncResponse response) {
        var request = request(context);
        new Call(request, response).begin(request.query().getBytes(StandardCharsets.UTF_8), "query");
    }

    /** A request whose parameters are its body, whatever type it says to be of; its query is not looked at. */
    @POST
    public void post(ContainerRequestContext context, @Suspended AsyncResponse response) throws IOException {
        new Call(request(context), response).begin(context.getEntityStream().readAllBytes(), "body");
    }

    private static CmqRequest request(ContainerRequestContext context) {
        return CmqRequest.of((Request) context.getProperty(Request.class.getName()));
    }

    /** One request on its way to its answer. */
    private final class Call {
        private final long id = requests.nextId();
        private final CmqRequest request;
        private final AsyncResponse response;
        private long clientRequestId;

        Call(CmqRequest request, AsyncResponse response) {
            this.request = request;
            this.response = response;
        }

        void begin(byte[] form, String what) {
            CompletionStage<byte[]> written = requests.answer(id, request.connection(), () -> checked(form, what))
                    .thenApply(this::write);
            written.whenComplete((json, bug) -> {
                if (bug == null) {
                    response.resume(json);
                } else {
                    response.resume(bug);
                }
            });
        }

        private CheckedRequest checked(byte[] form, String what) {
            var params = new Params(FormParser.parse(form, what));
            clientRequestId = params.unsignedLong("clientRequestId").orElse(0L);
            authentication.check(request, params);
            return new CheckedRequest(id, clientRequestId, params.required("Action"), params.all(), route());
        }

        /** What routes answer, where the TCP SDK then connects. */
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
