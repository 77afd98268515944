/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.api.Problem;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.eclipse.jetty.server.Request;

/** Defines the health and metrics endpoints of the admin port. */
@Path("/")
public final class AdminResource {
    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private final Health health;
    private final Optional<Function<Request, String>> publicMetrics;
    private final Function<Request, CompletionStage<String>> privateMetrics;

    AdminResource(
            AdminSettings settings,
            Health health,
            Function<Request, String> publicMetrics,
            Function<Request, CompletionStage<String>> privateMetrics) {
        this.health = health;
        this.publicMetrics = settings.areMetricsPublic() ? Optional.of(publicMetrics) : Optional.empty();
        this.privateMetrics = privateMetrics;
    }

    /** Reports whether the process can go on without a restart; see {@link Health#isAlive}. */
    @GET
    @Path("health/live")
    public Response live() {
        return health("alive", health.isAlive());
    }

    /** Reports readiness; see {@link Health#isReady}. */
    @GET
    @Path("health/ready")
    public Response ready() {
        return health("ready", health.isReady());
    }

    /** Reports whether this node is the leader; see {@link Health#isLeader}. */
    @GET
    @Path("health/leader")
    public Response leader() {
        return health("leader", health.isLeader());
    }

    /** Reports the health of a standby node; see {@link Health#canTakeOver}. */
    @GET
    @Path("health/standby")
    public Response standby() {
        return health("standby", health.canTakeOver());
    }

    /** Returns the node's metrics in the Prometheus text format. */
    @GET
    @Path("metrics")
    public Response metrics(ContainerRequestContext context) {
        return publicMetrics
                .map(metrics -> response(Status.OK, PROMETHEUS, metrics.apply(requestOf(context))))
                .orElseGet(() -> response(
                        Status.FORBIDDEN,
                        TEXT,
                        "'public-metrics' is false on this node. Request /metrics/private with"
                                + " credentials instead.\n"));
    }

    /** Returns the metrics that the request's credential is allowed to see. */
    @GET
    @Path("metrics/private")
    public CompletionStage<Response> privateMetrics(ContainerRequestContext context) {
        return CompletableFuture.completedFuture(requestOf(context))
                .thenCompose(privateMetrics)
                .thenApply(metrics -> response(Status.OK, PROMETHEUS, metrics))
                .exceptionally(AdminResource::rejectLogin);
    }

    private static Request requestOf(ContainerRequestContext context) {
        return (Request) context.getProperty(Request.class.getName());
    }

    private static Response rejectLogin(Throwable failure) {
        if (!(FutureFailure.cause(failure) instanceof Problem rejection)) {
            throw new CompletionException(FutureFailure.cause(failure));
        }
        return Response.fromResponse(
                        response(Status.fromStatusCode(rejection.status()), TEXT, rejection.getMessage() + "\n"))
                .header("WWW-Authenticate", "Basic realm=\"QuorumMQ\", charset=\"UTF-8\"")
                .build();
    }

    /** Responds to an unknown path with status 404 and the list of available paths. */
    @GET
    @Path("{other: .*}")
    public Response other() {
        return response(
                Status.NOT_FOUND,
                JSON,
                "{\"error\":\"no such page\",\"pages\":"
                        + "[\"/health/live\",\"/health/ready\",\"/health/leader\",\"/health/standby\",\"/metrics\",\"/metrics/private\",\"/console/\"]}");
    }

    private static Response health(String name, boolean isSo) {
        return response(isSo ? Status.OK : Status.SERVICE_UNAVAILABLE, JSON, "{\"" + name + "\":" + isSo + "}");
    }

    private static Response response(Status status, String type, String text) {
        return Response.status(status)
                .header("Content-Type", type)
                .header("Cache-Control", "no-store")
                .entity(text)
                .build();
    }
}
