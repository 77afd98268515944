/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;
import static io.quorummq.rest.api.Field.texts;

import io.quorummq.core.CmqError;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.json.JsonValues;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;

/** Deletes, extends, releases and dead-letters received messages by their receipt handles. */
@Path(RestApi.ROOT)
public final class LeaseResource {
    private static final Schema EXTEND = Schema.of(integer("visibilityTimeout"));
    private static final Schema RELEASE = Schema.of(integer("delaySeconds"));
    private static final Schema DEAD_LETTER = Schema.of(text("reason"));
    private static final Schema HANDLES =
            Schema.of(texts("receiptHandles").as("receiptHandle").required());

    private static final Schema FAILURE = Schema.of(
            text("receiptHandle").required(),
            text("type").required(),
            text("detail").required());

    static final Schema EXTENDED =
            Schema.of(integer("leaseExpireTime").as("nextVisibleTime").required());
    static final Schema BATCH_RESULT = Schema.of(
            objects("failed", FAILURE).required(), integer("leaseExpireTime").as("nextVisibleTime"));

    @DELETE
    @Path("queues/{queue}/leases/{receiptHandle}")
    public CompletionStage<Response> deleteMessage(ContainerRequestContext context) {
        return RestCall.of(context).perform("DeleteMessage", HttpStatus.NO_CONTENT_204);
    }

    @POST
    @Path("queues/{queue}/leases/{receiptHandle}/extend")
    public CompletionStage<Response> extendLease(ContainerRequestContext context) {
        return RestCall.withQuery(context, EXTEND).perform("ExtendLease", HttpStatus.OK_200, EXTENDED);
    }

    @POST
    @Path("queues/{queue}/leases/{receiptHandle}/release")
    public CompletionStage<Response> releaseMessage(ContainerRequestContext context) {
        return RestCall.withQuery(context, RELEASE).perform("ReleaseMessage", HttpStatus.NO_CONTENT_204);
    }

    @POST
    @Path("queues/{queue}/leases/{receiptHandle}/dead-letter")
    public CompletionStage<Response> deadLetterMessage(ContainerRequestContext context) {
        return RestCall.withQuery(context, DEAD_LETTER).perform("DeadLetterMessage", HttpStatus.NO_CONTENT_204);
    }

    @POST
    @Path("queues/{queue}/batch-delete")
    public CompletionStage<Response> deleteMessages(ContainerRequestContext context) {
        return batch(RestCall.withJson(context, HANDLES), "BatchDeleteMessage");
    }

    @POST
    @Path("queues/{queue}/batch-extend")
    public CompletionStage<Response> extendLeases(ContainerRequestContext context) {
        return batch(RestCall.withJson(context, HANDLES.and(EXTEND)), "BatchExtendLease");
    }

    @POST
    @Path("queues/{queue}/batch-release")
    public CompletionStage<Response> releaseMessages(ContainerRequestContext context) {
        return batch(RestCall.withJson(context, HANDLES.and(RELEASE)), "BatchReleaseMessage");
    }

    /** The actions report failed handles as an error with a list, but the request as a whole has been processed. */
    private static CompletionStage<Response> batch(RestCall call, String action) {
        return call.performAccepting(action, reply -> reply.members().containsKey("errorList"), members -> {
            var result = new HashMap<>(members);
            result.put(
                    "failed",
                    JsonValues.objects(members, "errorList").stream()
                            .map(LeaseResource::failure)
                            .toList());
            return RestCall.json(HttpStatus.OK_200, BATCH_RESULT.select(result));
        });
    }

    private static Map<String, Object> failure(Map<String, Object> error) {
        var problem = ActionErrors.toProblem(Reply.error(CmqError.RECEIPT_HANDLE_INVALID.exception()), Map.of());
        return Map.of(
                "receiptHandle", String.valueOf(error.get("receiptHandle")),
                "type", problem.type().uri(),
                "detail", problem.detail());
    }
}
