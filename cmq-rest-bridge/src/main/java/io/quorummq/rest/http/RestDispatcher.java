/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqException;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.api.RestApi;
import java.util.List;
import java.util.function.Consumer;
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

    /**
     * Checks the headers of a request without blocking, and continues with it unless it is rejected.
     *
     * @param afterRejection completed when the error has been sent
     */
    void admit(Request request, Response response, Callback afterRejection, Consumer<RestApi.Login> next) {
        try {
            var admitted = api.admit(request, response, afterRejection).thenAccept(login -> login.ifPresent(next));
            BackgroundTasks.whenDone(admitted, (done, bug) -> {
                if (bug != null) {
                    Response.writeError(request, response, afterRejection, FutureFailure.cause(bug));
                }
            });
        } catch (RuntimeException | Error bug) {
            Response.writeError(request, response, afterRejection, bug);
        }
    }

    void dispatch(Request request, RestApi.Login login, byte[] body, Response response, Callback callback) {
        try {
            var call = api.startCall(login, request, body, response);
            resources().dispatch(request, call.path(), call.properties(), response, callback);
        } catch (RuntimeException | Error bug) {
            Response.writeError(request, response, callback, bug);
        }
    }

    void rejectBody(CmqException reason, Response response, Callback callback) {
        api.rejectBody(reason, response, callback);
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
