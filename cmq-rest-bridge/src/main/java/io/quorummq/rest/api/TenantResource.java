/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.flag;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;

import io.quorummq.core.CmqError;
import io.quorummq.rest.action.Pagination;
import io.quorummq.rest.json.JsonValues;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpStatus;

/** Creates, lists, limits and deletes tenants. */
@Path(RestApi.ROOT)
public final class TenantResource {

    private static final String ONE = "tenants/{tenant}";

    static final Schema TENANT = Schema.of(text("name").as("tenantName").required(), integer("shard"), flag("spread"))
            .and(AttributeSchemas.TENANT)
            .and(
                    integer("queues").required(),
                    integer("topics").required(),
                    integer("subscriptions").required(),
                    integer("connections").required(),
                    integer("messages").required(),
                    integer("leasedMessages").as("leased").required(),
                    integer("delayedMessages").as("delayed").required());
    /** A caller that sees only a part of the tenant gets just its name. */
    static final Schema SHOWN_TENANT = TENANT.requiringOnly("name");

    static final Schema TENANT_PAGE = Schema.of(objects("tenants", SHOWN_TENANT).required(), Paging.NEXT_CURSOR);

    @GET
    @Path("tenants")
    public CompletionStage<Response> listTenants(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context, Paging.QUERY, Schema.NONE, Schema.NONE);
        var selection = Paging.Selection.of(call);
        call.parameters().put(Pagination.AFTER, selection.after());
        return describe(
                call,
                all -> RestCall.json(HttpStatus.OK_200, selection.page("tenants", all.map(TenantResource::select))));
    }

    @PUT
    @Path(ONE)
    public CompletionStage<Response> createTenant(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context, Schema.NONE, AttributeSchemas.TENANT.and(integer("shard")), TENANT);
        return perform(call, "CreateTenant", HttpStatus.CREATED_201);
    }

    @GET
    @Path(ONE)
    public CompletionStage<Response> getTenant(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context);
        var name = call.required("tenantName");
        return describe(
                call.byDefault("searchWord", name),
                all -> all.filter(tenant -> name.equals(tenant.get("tenantName")))
                        .findAny()
                        .map(tenant -> call.tagged(tenant, () -> RestCall.json(HttpStatus.OK_200, select(tenant))))
                        .orElseGet(() -> call.respond(notFound(name))));
    }

    @PATCH
    @Path(ONE)
    public CompletionStage<Response> updateTenant(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context, Schema.NONE, AttributeSchemas.TENANT.and(flag("spread")), TENANT);
        return perform(call, "SetTenantAttributes", HttpStatus.NO_CONTENT_204);
    }

    @DELETE
    @Path(ONE)
    public CompletionStage<Response> deleteTenant(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context);
        return perform(call, "DeleteTenant", HttpStatus.NO_CONTENT_204);
    }

    private static CompletionStage<Response> describe(
            RestCall call, Function<Stream<Map<String, Object>>, Response> response) {
        call.parameters().put("limit", "1000");
        return call.perform(
                "DescribeTenants", reply -> response.apply(JsonValues.objects(reply, "tenantList").stream()));
    }

    private static Map<String, Object> select(Map<String, Object> tenant) {
        var members = new HashMap<>(tenant);
        if (members.containsKey("messages")) {
            members.putIfAbsent("spread", 0);
        }
        return TENANT.select(members);
    }

    private static CompletionStage<Response> perform(RestCall call, String action, int status) {
        return call.execute(action).thenApply(reply -> {
            if (reply.outcome() == CmqError.SUCCESS) {
                return call.tagged(
                        reply.members(), () -> Response.status(status).build());
            }
            return call.respond(
                    ActionErrors.toSpecificProblem(reply, call.parameters().restNames()));
        });
    }

    private static Problem notFound(String name) {
        return ProblemType.TENANT_NOT_FOUND.because("The tenant does not exist (tenant=" + Problem.shown(name) + ")");
    }
}
