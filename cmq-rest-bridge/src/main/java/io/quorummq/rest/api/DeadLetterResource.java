/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.flag;
import static io.quorummq.rest.api.Field.freeObject;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;
import static io.quorummq.rest.api.Field.texts;

import io.quorummq.core.ErrorKind;
import io.quorummq.rest.json.JsonValues;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;

/** Lists and browses dead letters, and runs the background moves that redrive or discard them. */
@Path(RestApi.ROOT)
public final class DeadLetterResource {
    static final Schema SELECTION = Schema.of(
            text("sourceQueue"),
            text("reason"),
            text("selector"),
            text("state"),
            text("text"),
            integer("fromMillis"),
            integer("untilMillis"));
    private static final Schema BROWSE = SELECTION.and(
            texts("messageId").as("msgId"), text("cursor"), integer("offset"), integer("limit"), integer("bodyLength"));
    private static final Schema DISCARD =
            SELECTION.and(texts("messageIds").as("msgId"), integer("maxMessages"), integer("rate"));
    private static final Schema REDRIVE = DISCARD.and(
            text("targetQueue"),
            text("body").as("msgBody"),
            text("bodyEncoding").as("msgBodyEncoding"),
            freeObject("properties"),
            freeObject("propertyTypes"),
            texts("removeProperties").as("removeProperty"));
    private static final Schema GROUP = Schema.of(
            text("queue").as("queueName").required(),
            text("sourceQueue").required(),
            text("reason").required(),
            integer("count").required(),
            integer("firstMillis").required(),
            integer("lastMillis").required(),
            freeObject("failures"));

    static final Schema GROUP_PAGE = Schema.of(
            objects("groups", GROUP).as("groupList").required(),
            flag("counting").required(),
            Paging.NEXT_CURSOR);

    static final Schema BROWSED_MESSAGE = Schema.of(
                    text("id").as("msgId").required(),
                    text("originId"),
                    text("state"),
                    integer("dueMillis"),
                    text("editedBy"),
                    text("producerMessageId").as("sentId"),
                    text("body").required(),
                    text("bodyEncoding").required(),
                    flag("bodyTruncated").as("bodyCut").required(),
                    integer("size").required(),
                    integer("enqueueMillis").as("enqueuedMillis").required(),
                    integer("receiveCount").as("attempts").required(),
                    integer("expireTime"),
                    text("deadLetterSourceQueue").as("sourceQueue"),
                    text("deadLetterReason").as("reason"),
                    text("deadLetterFailure"),
                    text("deadLetterConsumer"),
                    text("deadLetterError"))
            .and(MessageResource.FIELDS);

    static final Schema BROWSED = Schema.of(
            objects("messages", BROWSED_MESSAGE).as("msgList").required(),
            flag("more").required(),
            integer("matches"),
            integer("examined"),
            integer("total"),
            Paging.NEXT_CURSOR);

    static final Schema MOVE = Schema.of(
            text("id").as("moveId").required(),
            text("kind").required(),
            text("queue").as("queueName").required(),
            text("targetQueue"),
            text("state").required(),
            integer("startMillis").as("startedMillis").required(),
            integer("rate").required(),
            integer("moved").required(),
            integer("skipped").required(),
            text("problem"));

    @GET
    @Path("dead-letters")
    public CompletionStage<Response> listDeadLetters(ContainerRequestContext context) {
        var call = RestCall.withQuery(context, Paging.QUERY);
        return Paging.list(call, "DescribeDeadLetters", GROUP_PAGE, "queueName", "sourceQueue", "reason");
    }

    @GET
    @Path("queues/{queue}/messages")
    public CompletionStage<Response> browseMessages(ContainerRequestContext context) {
        return RestCall.withQuery(context, BROWSE).perform("BrowseMessages", HttpStatus.OK_200, BROWSED);
    }

    @POST
    @Path("queues/{queue}/redrive")
    public CompletionStage<Response> redriveMessages(ContainerRequestContext context) {
        return start(RestCall.withJson(context, REDRIVE), "MoveMessages");
    }

    @POST
    @Path("queues/{queue}/discard")
    public CompletionStage<Response> discardMessages(ContainerRequestContext context) {
        return start(RestCall.withJson(context, DISCARD), "DiscardMessages");
    }

    @GET
    @Path("moves/{move}")
    public CompletionStage<Response> getMove(ContainerRequestContext context) {
        var call = RestCall.of(context);
        return call.perform(
                "DescribeMoves",
                members -> JsonValues.objects(members, "moveList").stream()
                        .findFirst()
                        .map(move -> RestCall.json(HttpStatus.OK_200, MOVE.select(move)))
                        .orElseGet(() -> call.respond(noSuchMove())));
    }

    @DELETE
    @Path("moves/{move}")
    public CompletionStage<Response> cancelMove(ContainerRequestContext context) {
        var call = RestCall.of(context);
        return call.performAccepting(
                "CancelMove",
                reply -> reply.details().kind() == ErrorKind.MOVE_NOT_FOUND,
                members -> members.isEmpty()
                        ? call.respond(noSuchMove())
                        : RestCall.json(HttpStatus.OK_200, MOVE.select(members)));
    }

    private static CompletionStage<Response> start(RestCall call, String action) {
        return call.perform(action, move -> {
            call.responseHeaders().put("Location", RestApi.ROOT + "/moves/" + move.get("moveId"));
            return RestCall.json(HttpStatus.ACCEPTED_202, MOVE.select(move));
        });
    }

    private static Problem noSuchMove() {
        return ProblemType.NOT_FOUND.because(
                "The move does not exist. Only recent moves of the current leader are known.");
    }
}
