/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.Response.Status;
import java.util.function.Supplier;

/** What stands at which path of the admin port. */
@Path("/")
public final class AdminResource {
    private static final String JSON = "application/json";
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private final Health health;
    private final Supplier<String> metrics;

    AdminResource(Health health, Supplier<String> metrics) {
        this.health = health;
        this.metrics = metrics;
    }

    /** Whether the process answers. */
    @GET
    @Path("health/live")
    public Response live() {
        return health("alive", true);
    }

    /** See {@link Health#isReady}. */
    @GET
    @Path("health/ready")
    public Response ready() {
        return health("ready", health.isReady());
    }

    /** See {@link Health#isLeader}. */
    @GET
    @Path("health/leader")
    public Response leader() {
        return health("leader", health.isLeader());
    }

    /** The node's figures in Prometheus' text format. */
    @GET
    @Path("metrics")
    public Response metrics() {
        return answer(Status.OK, PROMETHEUS, metrics.get());
    }

    /** Says what there is. */
    @GET
    @Path("{other: .*}")
    public Response other() {
        return answer(
                Status.NOT_FOUND,
                JSON,
                "{\"error\":\"no such page\",\"pages\":"
                        + "[\"/health/live\",\"/health/ready\",\"/health/leader\",\"/metrics\",\"/console/\"]}");
    }

    private static Response health(String name, boolean isSo) {
        return answer(isSo ? Status.OK : Status.SERVICE_UNAVAILABLE, JSON, "{\"" + name + "\":" + isSo + "}");
    }

    private static Response answer(Status status, String type, String text) {
        return Response.status(status)
                .header("Content-Type", type)
                .header("Cache-Control", "no-store")
                .entity(text)
                .build();
    }
}
