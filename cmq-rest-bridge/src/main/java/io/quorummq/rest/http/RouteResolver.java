/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqError;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.request.ApiResponse;
import io.quorummq.rest.transport.RestSettings;
import java.util.List;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.HostPort;

/**
 * Determines the endpoints that route queries return to the TCP SDK. The node that receives a query adds the other
 * nodes, because only it knows how the client connected.
 */
final class RouteResolver {
    private static final String ADDRESSES = "addr";

    private final RestSettings settings;
    private final JsonResponseCodec responses;
    private volatile ClusterRoutes cluster = host -> List.of();

    RouteResolver(RestSettings settings, JsonResponseCodec responses) {
        this.settings = settings;
        this.responses = responses;
    }

    void use(ClusterRoutes routes) {
        cluster = routes;
    }

    static boolean isRouteQuery(String action) {
        return action.equalsIgnoreCase("QueryQueueRoute") || action.equalsIgnoreCase("QueryTopicRoute");
    }

    /** Returns the endpoint of the TCP protocol for a request with the given Host header. */
    String endpointFor(String host) {
        return settings.tcpPort().isEmpty() || host.isEmpty()
                ? host
                : new HostPort(host).getHost() + ":" + settings.tcpPort().getAsInt();
    }

    /**
     * Replaces the single endpoint in the response to a route query with those of all nodes. A client that came through
     * a proxy or a port mapping keeps the single one: the SDK would wait for each unreachable node on every request.
     */
    ApiResponse withAllNodes(ApiResponse response, Request http, String host) {
        if (response.code() != CmqError.SUCCESS.code()
                || !settings.requests().advertisedAddresses().isEmpty()
                || Request.getServerPort(http) != Request.getLocalPort(http)) {
            return response;
        }
        var reply = response instanceof ApiResponse.Local own
                ? own.reply()
                : responses.read(((ApiResponse.Forwarded) response).written());
        var isAdvertisedByLeader =
                !List.of(endpointFor(host)).equals(reply.members().get(ADDRESSES));
        var all = cluster.forClientOf(withoutBrackets(Request.getServerName(http)));
        return isAdvertisedByLeader || all.isEmpty() ? response : new ApiResponse.Local(Reply.of(ADDRESSES, all));
    }

    private static String withoutBrackets(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
