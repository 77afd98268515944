/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.AttributeSchemas.KEYS;
import static io.quorummq.rest.api.AttributeSchemas.PUSH;
import static io.quorummq.rest.api.AttributeSchemas.TAGS;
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

/** Creates, lists, changes and deletes the subscriptions of a topic. */
@Path(RestApi.ROOT)
public final class SubscriptionResource {
    private static final String ONE = "topics/{topic}/subscriptions/{subscription}";

    private static final Schema TARGET =
            Schema.of(text("protocol").required(), text("endpoint").required());
    private static final Field SIGNATURE_KEY = text("signatureKey").removable();

    private static final Field OWNER = text("owner");
    private static final Schema SUMMARY = Schema.of(
                    text("name").as("subscriptionName").required(),
                    text("id").as("subscriptionId").required())
            .and(TARGET)
            .and(OWNER, text("holdReason"));

    static final Schema SUBSCRIPTION = SUMMARY.and(PUSH)
            .and(
                    TAGS,
                    KEYS,
                    flag("signed"),
                    integer("messages").as("msgCount").required(),
                    flag("counting"),
                    integer("createTime").required(),
                    integer("modifyTime").as("lastModifyTime").required());

    static final Schema SUBSCRIPTION_PAGE =
            Schema.of(objects("subscriptions", SUMMARY).as("subscriptionList").required(), Paging.NEXT_CURSOR);

    @GET
    @Path("topics/{topic}/subscriptions")
    public CompletionStage<Response> listSubscriptions(ContainerRequestContext context) {
        var call = RestCall.withQuery(context, Paging.QUERY);
        return Paging.list(call, "ListSubscriptionByTopic", SUBSCRIPTION_PAGE, "subscriptionName");
    }

    @PUT
    @Path(ONE)
    public CompletionStage<Response> createSubscription(ContainerRequestContext context) {
        return RestCall.withJson(
                        context, TARGET.and(PUSH).and(TAGS.mayBeEmpty(), KEYS.mayBeEmpty(), SIGNATURE_KEY, OWNER))
                .perform("Subscribe", HttpStatus.CREATED_201);
    }

    @GET
    @Path(ONE)
    public CompletionStage<Response> getSubscription(ContainerRequestContext context) {
        return RestCall.of(context).perform("GetSubscriptionAttributes", HttpStatus.OK_200, SUBSCRIPTION);
    }

    @PATCH
    @Path(ONE)
    public CompletionStage<Response> updateSubscription(ContainerRequestContext context) {
        return RestCall.withJson(context, PUSH.and(text("endpoint"), TAGS, KEYS, SIGNATURE_KEY, OWNER))
                .perform("SetSubscriptionAttributes", HttpStatus.NO_CONTENT_204);
    }

    @DELETE
    @Path(ONE)
    public CompletionStage<Response> deleteSubscription(ContainerRequestContext context) {
        return RestCall.of(context).perform("Unsubscribe", HttpStatus.NO_CONTENT_204);
    }

    @DELETE
    @Path(ONE + "/filter-tags")
    public CompletionStage<Response> clearFilterTags(ContainerRequestContext context) {
        return RestCall.of(context).perform("ClearSubscriptionFilterTags", HttpStatus.NO_CONTENT_204);
    }
}
