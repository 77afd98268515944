/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.flag;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;

/** Shows the new messages of a queue or topic without consuming them. */
@Path(RestApi.ROOT)
public final class TailResource {
    private static final Schema QUERY = Schema.of(
            text("cursor"), text("selector"), integer("waitSeconds"), integer("limit"), integer("bodyLength"));

    static final Schema PAGE = Schema.of(
            objects("messages", DeadLetterResource.BROWSED_MESSAGE)
                    .as("msgList")
                    .required(),
            integer("missed").required(),
            flag("interrupted").required(),
            text("nextCursor").required());

    @GET
    @Path("queues/{queue}/tail")
    public CompletionStage<Response> tailQueue(ContainerRequestContext context) {
        return RestCall.withQuery(context, QUERY).perform("TailQueue", HttpStatus.OK_200, PAGE);
    }

    @GET
    @Path("topics/{topic}/tail")
    public CompletionStage<Response> tailTopic(ContainerRequestContext context) {
        return RestCall.withQuery(context, QUERY).perform("TailTopic", HttpStatus.OK_200, PAGE);
    }
}
