/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqException;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** An API of another module that shares the HTTP port. It recognizes its requests by their headers, whatever their path. */
public interface ForeignApi {
    /** How many times {@code max-request-bytes} its requests may have, because JSON's escapes can triple a text. */
    int BODY_FACTOR = 4;

    boolean serves(Request request);

    /** Responds to a request whose body is complete, without blocking. */
    void serve(Request request, byte[] body, Response response, Callback callback);

    /** Responds to a request whose body is too large, or for which there is no memory. */
    void rejectBody(CmqException rejection, Response response, Callback callback);
}
