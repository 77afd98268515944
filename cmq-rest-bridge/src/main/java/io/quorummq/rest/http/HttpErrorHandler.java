/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.rest.api.RestApi;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/** Responds to HTTP-level errors with problem details for the REST API, and otherwise with an empty body. */
record HttpErrorHandler(RestApi rest) implements Request.Handler {
    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        // The path of a request line that is too long is unknown.
        if (RestApi.serves(request) || response.getStatus() == HttpStatus.URI_TOO_LONG_414) {
            rest.reportHttpError(response, callback);
        } else if (hasUndecodablePath(request)) {
            rest.rejectPath(response, callback);
        } else {
            response.write(true, BufferUtil.EMPTY_BUFFER, callback);
        }
        return true;
    }

    /**
     * Jetty replaces a path that it cannot decode, so the API that it was meant for is unknown. Only the REST API has
     * escapes in its paths.
     */
    private static boolean hasUndecodablePath(Request request) {
        return "/badMessage".equals(request.getHttpURI().getPath())
                && request.getAttribute(ErrorHandler.ERROR_EXCEPTION) instanceof Throwable failure
                && failure.getCause() instanceof IllegalArgumentException;
    }
}
