/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.flag;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;
import static io.quorummq.rest.api.Field.texts;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;

/** Lists, exports, retries and discards the messages of a queue that cannot be read. */
@Path(RestApi.ROOT)
public final class QuarantineResource {
    private static final Schema SELECTION = Schema.of(texts("messageIds").as("msgId"), flag("all"));
    private static final Schema MESSAGE = Schema.of(
            text("id").as("msgId").required(),
            text("format").required(),
            integer("size").required(),
            text("reason").required());

    static final Schema PAGE =
            Schema.of(objects("messages", MESSAGE).as("msgList").required(), Paging.NEXT_CURSOR);
    static final Schema CHUNK = MESSAGE.and(text("data").required());
    static final Schema OUTCOME = Schema.of(
            integer("messages").as("msgCount").required(), integer("skipped").required(), text("problem"));

    @GET
    @Path("queues/{queue}/quarantine")
    public CompletionStage<Response> listQuarantined(ContainerRequestContext context) {
        var call = RestCall.withQuery(context, Schema.of(integer("limit"), text("cursor")));
        return Paging.list(call, "ListQuarantined", PAGE, "msgId");
    }

    @GET
    @Path("queues/{queue}/quarantine/export")
    public CompletionStage<Response> exportQuarantined(ContainerRequestContext context) {
        var query = Schema.of(text("messageId").as("msgId").required(), integer("offset"));
        return RestCall.withQuery(context, query).perform("ExportQuarantined", HttpStatus.OK_200, CHUNK);
    }

    @POST
    @Path("queues/{queue}/quarantine/retry")
    public CompletionStage<Response> retryQuarantined(ContainerRequestContext context) {
        return RestCall.withJson(context, SELECTION).perform("RetryQuarantined", HttpStatus.OK_200, OUTCOME);
    }

    @POST
    @Path("queues/{queue}/quarantine/discard")
    public CompletionStage<Response> discardQuarantined(ContainerRequestContext context) {
        return RestCall.withJson(context, SELECTION).perform("DiscardQuarantined", HttpStatus.OK_200, OUTCOME);
    }
}
