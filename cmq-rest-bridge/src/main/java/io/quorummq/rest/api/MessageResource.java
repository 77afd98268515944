/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.freeObject;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;
import static io.quorummq.rest.api.Field.texts;

import io.quorummq.core.CmqError;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.json.JsonValues;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;

/** Sends, publishes and receives messages, either raw or as JSON. */
@Path(RestApi.ROOT)
public final class MessageResource {
    /** The fields that sent, received and browsed messages have in common. */
    private static final Schema SENT_FIELDS = Schema.of(
            text("correlationId"),
            text("replyTo"),
            text("replyToType"),
            text("type").as("msgType"),
            integer("priority"),
            text("groupId"),
            text("contentType"),
            freeObject("properties"),
            freeObject("propertyTypes"),
            text("traceparent"),
            text("tracestate"));

    /** The fields of received and browsed messages. */
    static final Schema FIELDS = SENT_FIELDS.and(text("topic"), text("routingKey"), texts("tags"));

    private static final Schema BODY = Schema.of(
            text("body").as("msgBody").required(), text("bodyEncoding").as("msgBodyEncoding"));

    private static final Field MESSAGES = objects(
                    "messages", BODY.and(SENT_FIELDS).and(integer("ttlSeconds")))
            .as("msgBody")
            .required();
    private static final Field ID = text("id").as("msgId").required();
    private static final Schema SEND = Schema.of(integer("delaySeconds"), text("deduplicationId"));
    private static final Schema PUBLISH = SEND.and(text("routingKey"));
    private static final Schema RECEIVE =
            Schema.of(integer("waitSeconds").as("pollingWaitSeconds"), integer("visibilityTimeout"));

    private static final Schema RECEIVED_MESSAGE = Schema.of(ID)
            .and(BODY)
            .and(FIELDS)
            .and(
                    text("originId"),
                    text("receiptHandle").required(),
                    integer("receiveCount").as("dequeueCount").required(),
                    integer("enqueueTime").required(),
                    integer("firstReceiveTime").as("firstDequeueTime").required(),
                    integer("leaseExpireTime").as("nextVisibleTime").required(),
                    integer("expireTime"),
                    text("producerMessageId").as("producerMsgId"),
                    text("deadLetterSourceQueue"),
                    text("deadLetterReason"),
                    text("deadLetterFailure"),
                    text("deadLetterConsumer"),
                    text("deadLetterError"),
                    integer("omittedFields"));

    static final Schema SENT = Schema.of(ID);
    static final Schema BATCH_SENT = Schema.of(texts("ids").required());
    static final Schema RECEIVED =
            Schema.of(objects("messages", RECEIVED_MESSAGE).as("msgInfoList").required());

    @POST
    @Path("queues/{queue}/messages")
    public CompletionStage<Response> sendRaw(ContainerRequestContext context) {
        return RestCall.withRawMessage(context, SEND).perform("SendMessage", HttpStatus.CREATED_201, SENT);
    }

    @POST
    @Path("queues/{queue}/batch-send")
    public CompletionStage<Response> send(ContainerRequestContext context) {
        return batch(RestCall.withJson(context, SEND.and(MESSAGES)), "BatchSendMessage");
    }

    @POST
    @Path("topics/{topic}/messages")
    public CompletionStage<Response> publishRaw(ContainerRequestContext context) {
        return RestCall.withRawMessage(context, PUBLISH.and(texts("tag").as("msgTag")))
                .perform("PublishMessage", HttpStatus.CREATED_201, SENT);
    }

    @POST
    @Path("topics/{topic}/batch-publish")
    public CompletionStage<Response> publish(ContainerRequestContext context) {
        var call = RestCall.withJson(
                context, PUBLISH.and(texts("tags").as("msgTag").mayBeEmpty(), MESSAGES));
        return batch(call, "BatchPublishMessage");
    }

    /** A POST, because it leases the messages. Caches, crawlers and retrying clients assume that a GET is harmless. */
    @POST
    @Path("queues/{queue}/receive")
    public CompletionStage<Response> receive(ContainerRequestContext context) {
        return RestCall.withQuery(context, RECEIVE.and(integer("maxMessages").as("numOfMsg")))
                .byDefault("numOfMsg", "1")
                .performAccepting(
                        "BatchReceiveMessage",
                        MessageResource::isEmpty,
                        members -> RestCall.json(
                                HttpStatus.OK_200,
                                members.isEmpty() ? Map.of("messages", List.of()) : RECEIVED.select(members)));
    }

    @POST
    @Path("queues/{queue}/receive-raw")
    public CompletionStage<Response> receiveRaw(ContainerRequestContext context) {
        var call = RestCall.withQuery(context, RECEIVE);
        return call.performAccepting(
                "ReceiveMessage",
                MessageResource::isEmpty,
                members -> members.isEmpty()
                        ? Response.noContent().build()
                        : RawMessage.write(members, call.responseHeaders()));
    }

    private static CompletionStage<Response> batch(RestCall call, String action) {
        RawMessage.addTraceContext(call.requestHeaders(), call.parameters());
        return call.perform(action, members -> {
            var ids = JsonValues.objects(members, "msgList").stream()
                    .map(sent -> String.valueOf(sent.get("msgId")))
                    .toList();
            return RestCall.json(HttpStatus.CREATED_201, BATCH_SENT.select(Map.of("ids", ids)));
        });
    }

    private static boolean isEmpty(Reply reply) {
        return reply.outcome() == CmqError.NO_MESSAGE;
    }
}
