/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;

/** Exports and imports the messages of a queue, and cancels and reschedules delayed ones. */
@Path(RestApi.ROOT)
public final class BacklogResource {
    static final Schema IMPORTED = Schema.of(
            Field.integer("imported").required(),
            Field.integer("skippedLines").required(),
            Paging.NEXT_CURSOR.required());

    @GET
    @Path("queues/{queue}/export")
    public CompletionStage<Response> exportMessages(ContainerRequestContext context) {
        var call = RestCall.withQuery(
                context,
                DeadLetterResource.SELECTION.and(Field.texts("messageId").as("msgId"), Field.text("cursor")));
        return call.perform("ExportMessages", page -> {
            if (page.get("nextCursor") instanceof String cursor && !cursor.isEmpty()) {
                call.responseHeaders().put("QMQ-Next-Cursor", cursor);
            }
            return Response.ok(String.valueOf(page.get("lines")).getBytes(StandardCharsets.UTF_8))
                    .type("application/jsonl")
                    .build();
        });
    }

    @POST
    @Path("queues/{queue}/import")
    public CompletionStage<Response> importMessages(ContainerRequestContext context) {
        var query = Schema.of(Field.text("importId"), Field.text("cursor"), Field.flag("more"));
        return RestCall.withBytes(context, query, "lines").perform("ImportMessages", HttpStatus.OK_200, IMPORTED);
    }

    @POST
    @Path("queues/{queue}/messages/{message}/cancel")
    public CompletionStage<Response> cancelMessage(ContainerRequestContext context) {
        return RestCall.of(context).perform("CancelMessage", HttpStatus.NO_CONTENT_204);
    }

    @POST
    @Path("queues/{queue}/messages/{message}/reschedule")
    public CompletionStage<Response> rescheduleMessage(ContainerRequestContext context) {
        return RestCall.withQuery(
                        context, Schema.of(Field.integer("delaySeconds").required()))
                .perform("RescheduleMessage", HttpStatus.NO_CONTENT_204);
    }
}
