/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.flag;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;

import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;

/** Creates, lists, changes and deletes topics. */
@Path(RestApi.ROOT)
public final class TopicResource {
    private static final Schema SUMMARY = Schema.of(
            text("name").as("topicName").required(), text("id").as("topicId").required());

    static final Schema TOPIC = SUMMARY.and(AttributeSchemas.TOPIC)
            .and(
                    integer("messages").as("msgCount").required(),
                    flag("counting"),
                    integer("createTime").required(),
                    integer("modifyTime").as("lastModifyTime").required());

    static final Schema TOPIC_PAGE =
            Schema.of(objects("topics", SUMMARY).as("topicList").required(), Paging.NEXT_CURSOR);

    @GET
    @Path("topics")
    public CompletionStage<Response> listTopics(ContainerRequestContext context) {
        var call = RestCall.withQuery(context, Paging.QUERY).byDefault("allNames", "1");
        return Paging.list(call, "ListTopic", TOPIC_PAGE, "topicName");
    }

    @PUT
    @Path("topics/{topic}")
    public CompletionStage<Response> createTopic(ContainerRequestContext context) {
        return RestCall.withJson(context, AttributeSchemas.TOPIC, TOPIC).perform("CreateTopic", HttpStatus.CREATED_201);
    }

    @GET
    @Path("topics/{topic}")
    public CompletionStage<Response> getTopic(ContainerRequestContext context) {
        return RestCall.of(context).perform("GetTopicAttributes", HttpStatus.OK_200, TOPIC);
    }

    @PATCH
    @Path("topics/{topic}")
    public CompletionStage<Response> updateTopic(ContainerRequestContext context) {
        return RestCall.withJson(context, AttributeSchemas.TOPIC_CHANGES, TOPIC)
                .perform("SetTopicAttributes", HttpStatus.NO_CONTENT_204);
    }

    @DELETE
    @Path("topics/{topic}")
    public CompletionStage<Response> deleteTopic(ContainerRequestContext context) {
        return RestCall.of(context).perform("DeleteTopic", HttpStatus.NO_CONTENT_204);
    }
}
