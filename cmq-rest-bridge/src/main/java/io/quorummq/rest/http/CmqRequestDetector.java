/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * Recognizes the requests of CMQ's clients. Only these clients expect errors with status 200. Any other client, such as
 * an AWS SDK, would take such a response for a success.
 */
final class CmqRequestDetector {
    private CmqRequestDetector() {}

    /**
     * Returns whether a request to one of CMQ's paths is meant for CMQ's API.
     *
     * @param body empty if it has not been read
     */
    static boolean isCmq(Request request, byte[] body) {
        if (V3RequestHandler.isV3Request(request)) {
            return true;
        }
        if (request.getHeaders().contains("X-Amz-Target")) {
            return false;
        }
        var query =
                Objects.requireNonNullElse(request.getHttpURI().getQuery(), "").getBytes(UTF_8);
        if (hasParameter(query, "SecretId") || hasParameter(body, "SecretId")) {
            return true;
        }
        // Other APIs use the root path too.
        return !"/".equals(request.getHttpURI().getPath()) && !isForAws(request, query, body);
    }

    private static boolean isForAws(Request request, byte[] query, byte[] body) {
        var authorization = request.getHeaders().get(HttpHeader.AUTHORIZATION);
        return (authorization != null && authorization.startsWith("AWS"))
                || Stream.of("X-Amz-Signature", "AWSAccessKeyId", "QueueUrl")
                        .anyMatch(name -> hasParameter(query, name) || hasParameter(body, name));
    }

    /** Does not parse the form, because a malformed request of a CMQ client must get CMQ's error too. */
    private static boolean hasParameter(byte[] form, String name) {
        var wanted = (name + "=").getBytes(US_ASCII);
        for (var at = 0; at + wanted.length <= form.length; at++) {
            if ((at == 0 || form[at - 1] == '&')
                    && Arrays.equals(form, at, at + wanted.length, wanted, 0, wanted.length)) {
                return true;
            }
        }
        return false;
    }
}
