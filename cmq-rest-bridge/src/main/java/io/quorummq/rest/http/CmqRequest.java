/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.rest.transport.CmqEndPoint;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * An HTTP request as received, before validation and authentication.
 *
 * @param method GET or POST
 * @param host the Host header as received, or an empty string if there was none
 * @param path the raw, undecoded path
 * @param query the raw, undecoded query string
 * @param connection the connection on which the request arrived
 */
record CmqRequest(String method, String host, String path, String query, CmqEndPoint connection) {
    static CmqRequest of(Request request) {
        var host = request.getHeaders().get(HttpHeader.HOST);
        var query = request.getHttpURI().getQuery();
        return new CmqRequest(
                request.getMethod(),
                host == null ? "" : host,
                request.getHttpURI().getPath(),
                query == null ? "" : query,
                CmqEndPoint.of(request.getConnectionMetaData().getConnection().getEndPoint()));
    }
}
