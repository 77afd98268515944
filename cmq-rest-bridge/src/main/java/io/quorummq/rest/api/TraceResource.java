/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;

/** Searches the message traces of queues and topics. */
@Path(RestApi.ROOT)
public final class TraceResource {
    private static final Schema QUERY = Schema.of(
            text("messageId").as("msgId"), integer("startTime"), integer("endTime"), integer("limit"), text("cursor"));

    private static final Schema EVENT = Schema.of(
            integer("timeMillis").required(),
            text("stage").required(),
            text("messageId").as("msgId"),
            text("producerMessageId").as("sentId"),
            text("subscription").as("subscriptionName"),
            text("client"),
            text("detail"));

    static final Schema TRACE_PAGE = Schema.of(
            objects("events", EVENT).as("eventList").required(),
            integer("droppedEvents").required(),
            Paging.NEXT_CURSOR);

    @GET
    @Path("queues/{queue}/trace")
    public CompletionStage<Response> traceQueue(ContainerRequestContext context) {
        return RestCall.withQuery(context, QUERY).perform("QueryMessageTrace", HttpStatus.OK_200, TRACE_PAGE);
    }

    @GET
    @Path("topics/{topic}/trace")
    public CompletionStage<Response> traceTopic(ContainerRequestContext context) {
        return traceQueue(context);
    }
}
