/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.rest.api.RestApi;
import java.util.List;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Passes requests to the resources of the REST API. Their Jersey application is created by the first authenticated
 * request, so that it does not delay the start of a node.
 */
final class RestDispatcher {
    private final RestApi api;
    private volatile @Nullable JerseyDispatcher resources;

    RestDispatcher(RestApi api) {
        this.api = api;
    }

    void dispatch(Request request, RestApi.Login login, byte[] body, Response response, Callback callback) {
        try {
            var call = api.startCall(login, request, body, response);
            resources().dispatch(request, call.path(), call.properties(), response, callback);
        } catch (RuntimeException | Error bug) {
            Response.writeError(request, response, callback, bug);
        }
    }

    private JerseyDispatcher resources() {
        var created = resources;
        return created == null ? createResources() : created;
    }

    private synchronized JerseyDispatcher createResources() {
        var created = resources;
        if (created == null) {
            created = new JerseyDispatcher(RestApi.resources(), List.of(api.exceptionMapper()));
            resources = created;
        }
        return created;
    }
}
