/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.choice;
import static io.quorummq.rest.api.Field.flag;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;
import static io.quorummq.rest.api.Field.texts;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;
import org.jspecify.annotations.Nullable;

/** Reports the status of the cluster, and reads and changes its live settings. */
@Path(RestApi.ROOT)
public final class ClusterResource {

    private static final Field XML = text("xml").required();
    private static final Schema HEADER = Schema.of(
            integer("revision").required(),
            integer("timeMillis").required(),
            text("author").required(),
            text("summary").required());

    static final Schema REVISION = HEADER.and(XML);
    static final Schema HISTORY = Schema.of(objects("revisions", HEADER).required());
    static final Schema REPORT = Schema.of(
            integer("revision").required(),
            texts("changes").required(),
            texts("faults").required(),
            texts("risks").required(),
            texts("warnings").required());

    @GET
    @Path("cluster")
    public CompletionStage<Response> getCluster(ContainerRequestContext context) {
        return RestCall.ofCluster(context)
                .administer(access -> access.status().thenApply(status -> RestCall.json(HttpStatus.OK_200, status)));
    }

    @GET
    @Path("config")
    public CompletionStage<Response> getConfig(ContainerRequestContext context) {
        var query = Schema.of(integer("revision"), choice("passwords", Map.of("hide", "0", "show", "1")));
        var call = RestCall.ofCluster(context, query, Schema.NONE, Schema.NONE);
        var number = optionalRevision(call, "revision");
        var hasSecrets = call.optional("passwords").equals(Optional.of("1"));
        return call.administer(access -> select(
                REVISION,
                (hasSecrets ? access.configuration() : access.configurationView()).revision(number, hasSecrets)));
    }

    @PUT
    @Path("config")
    public CompletionStage<Response> applyConfig(ContainerRequestContext context) {
        var members =
                Schema.of(XML, integer("expectedRevision").required(), flag("confirm"), integer("restoredRevision"));
        var call = RestCall.ofCluster(context, Schema.NONE, members, Schema.NONE);
        var expected = revision("expectedRevision", call.required("expectedRevision"));
        var restored = optionalRevision(call, "restoredRevision");
        var isConfirmed = Boolean.TRUE.equals(call.members().get("confirm"));
        return call.administer(access -> select(
                REPORT,
                access.configuration()
                        .apply(call.required(XML.name()), expected, isConfirmed, restored, access.author())));
    }

    @POST
    @Path("config/diff")
    public CompletionStage<Response> diffConfig(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context, Schema.NONE, Schema.of(XML), Schema.NONE);
        return call.administer(access -> select(REPORT, access.configuration().diff(call.required(XML.name()))));
    }

    @GET
    @Path("config/history")
    public CompletionStage<Response> getConfigHistory(ContainerRequestContext context) {
        return RestCall.ofCluster(context)
                .administer(access -> select(HISTORY, access.configurationView().history()));
    }

    private static CompletionStage<Response> select(Schema response, CompletionStage<Map<String, Object>> members) {
        return members.thenApply(all -> RestCall.json(HttpStatus.OK_200, response.select(all)));
    }

    private static @Nullable Long optionalRevision(RestCall call, String name) {
        return call.optional(name).map(text -> revision(name, text)).orElse(null);
    }

    private static long revision(String name, String text) {
        if (!text.matches("[0-9]{1,18}")) {
            throw Problem.invalid(name, text, "the number of a revision");
        }
        return Long.parseLong(text);
    }
}
