/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.flag;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.number;
import static io.quorummq.rest.api.Field.object;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;
import static io.quorummq.rest.api.Field.texts;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.rest.action.RetryPolicyMembers;
import io.quorummq.rest.action.queue.AttributeParams;
import io.quorummq.rest.json.JsonValues;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;

/** Creates, lists, changes, pauses, rewinds and deletes queues. */
@Path(RestApi.ROOT)
public final class QueueResource {
    private static final Schema SUMMARY = Schema.of(
            text("name").as("queueName").required(), text("id").as("queueId").required());

    private static final Schema RETRY_POLICY = Schema.of(
            integer("maxReceiveCount").required(),
            integer("retryDelayMillis").required(),
            number("retryMultiplier").required(),
            integer("maxRetryDelayMillis").required(),
            number("retryJitter").required(),
            text("deadLetterQueue"),
            texts("setByQueue").required(),
            objects(
                            "pauses",
                            Schema.of(
                                    integer("minMillis").required(),
                                    integer("maxMillis").required()))
                    .required());

    static final Schema QUEUE = SUMMARY.and(AttributeSchemas.QUEUE)
            .and(
                    text("address"),
                    flag("paused"),
                    object(RetryPolicyMembers.NAME, RETRY_POLICY),
                    integer("visibleMessages").as("activeMsgNum").required(),
                    integer("leasedMessages").as("inactiveMsgNum").required(),
                    integer("delayedMessages").as("delayMsgNum").required(),
                    integer("rewindableMessages").as("rewindMsgNum").required(),
                    flag("counting"),
                    integer("createTime").required(),
                    integer("modifyTime").as("lastModifyTime").required());

    static final Schema QUEUE_PAGE =
            Schema.of(objects("queues", SUMMARY).as("queueList").required(), Paging.NEXT_CURSOR);

    private static final Schema REWIND =
            Schema.of(integer("startTime").as("startConsumeTime").required());

    static final Schema REWIND_PREVIEW = Schema.of(
            integer("messages").as("msgCount").required(),
            integer("firstMessageTime").as("firstMsgTime").required(),
            integer("lastMessageTime").as("lastMsgTime").required(),
            texts("consumers").required());

    @GET
    @Path("queues")
    public CompletionStage<Response> listQueues(ContainerRequestContext context) {
        var call = RestCall.withQuery(context, Paging.QUERY).byDefault("allNames", "1");
        return Paging.list(call, "ListQueue", QUEUE_PAGE, "queueName");
    }

    @PUT
    @Path("queues/{queue}")
    public CompletionStage<Response> createQueue(ContainerRequestContext context) {
        return withAttributes(context).perform("CreateQueue", HttpStatus.CREATED_201);
    }

    @GET
    @Path("queues/{queue}")
    public CompletionStage<Response> getQueue(ContainerRequestContext context) {
        return RestCall.of(context)
                .perform("GetQueueAttributes", members -> RestCall.json(HttpStatus.OK_200, describe(members)));
    }

    @PATCH
    @Path("queues/{queue}")
    public CompletionStage<Response> updateQueue(ContainerRequestContext context) {
        return withAttributes(context).perform("SetQueueAttributes", HttpStatus.NO_CONTENT_204);
    }

    @DELETE
    @Path("queues/{queue}")
    public CompletionStage<Response> deleteQueue(ContainerRequestContext context) {
        return RestCall.of(context).perform("DeleteQueue", HttpStatus.NO_CONTENT_204);
    }

    /** Not a DELETE, because a client that drops a name of dots from the path would then delete another queue. */
    @POST
    @Path("queues/{queue}/purge")
    public CompletionStage<Response> purgeQueue(ContainerRequestContext context) {
        return RestCall.of(context).perform("ClearQueue", HttpStatus.NO_CONTENT_204);
    }

    @POST
    @Path("queues/{queue}/pause")
    public CompletionStage<Response> pauseQueue(ContainerRequestContext context) {
        return RestCall.of(context).perform("PauseQueue", HttpStatus.NO_CONTENT_204);
    }

    @POST
    @Path("queues/{queue}/resume")
    public CompletionStage<Response> resumeQueue(ContainerRequestContext context) {
        return RestCall.of(context).perform("ResumeQueue", HttpStatus.NO_CONTENT_204);
    }

    @POST
    @Path("queues/{queue}/rewind")
    public CompletionStage<Response> rewindQueue(ContainerRequestContext context) {
        return RestCall.withQuery(context, REWIND).perform("RewindQueue", HttpStatus.NO_CONTENT_204);
    }

    @GET
    @Path("queues/{queue}/rewind")
    public CompletionStage<Response> previewRewind(ContainerRequestContext context) {
        return RestCall.withQuery(context, REWIND)
                .byDefault("dryRun", "1")
                .perform("RewindQueue", HttpStatus.OK_200, REWIND_PREVIEW);
    }

    /** The actions take the kind of a dead-letter policy as a number, which follows from the limit that is given. */
    private static RestCall withAttributes(ContainerRequestContext context) {
        var call = RestCall.withJson(context, AttributeSchemas.QUEUE, QUEUE);
        var given = call.parameters().values();
        var isByAge = given.containsKey("maxTimeToLive");
        if (isByAge && given.containsKey("maxReceiveCount")) {
            throw ProblemType.INVALID_REQUEST.because(
                    "deadLetterPolicy may have maxReceiveCount or maxAgeSeconds, but not both");
        }
        if (isByAge || given.containsKey("maxReceiveCount")) {
            call.parameters().put("policy", isByAge ? "1" : "0");
        }
        call.parameters().put(AttributeParams.WHOLE_POLICY, "1");
        call.parameters().rename("deadLetterQueue", "deadLetterPolicy.queue");
        return call;
    }

    /** The action reports a missing limit as a large number, and the policy as JSON text with the target's id. */
    private static Map<String, Object> describe(Map<String, Object> reply) {
        var members = new HashMap<>(reply);
        if (members.get("unlimited") instanceof List<?> unlimited) {
            unlimited.forEach(limit -> members.remove(String.valueOf(limit)));
        }
        if (members.get("deadLetterPolicy") instanceof String json) {
            var policy = JsonValues.parse(json.getBytes(UTF_8));
            policy.put("deadLetterQueueName", members.getOrDefault("deadLetterTarget", ""));
            members.put("deadLetterPolicy", policy);
        }
        members.putIfAbsent("orderedGroups", 0);
        members.putIfAbsent("paused", 0);
        return QUEUE.select(members);
    }
}
