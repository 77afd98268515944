/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.LineSanitizer;
import jakarta.ws.rs.core.Response;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An error of the REST API or the console, which is sent as problem details according to RFC 9457. */
public final class Problem extends RuntimeException {
    public static final String MEDIA_TYPE = "application/problem+json";

    private static final int SHOWN_CHARACTERS_MAX = 80;

    private final ProblemType type;
    private final String parameter;

    Problem(ProblemType type, String detail) {
        this(type, detail, "");
    }

    private Problem(ProblemType type, String detail, String parameter) {
        super(detail, null, false, false);
        this.type = type;
        this.parameter = parameter;
    }

    /** Creates the error for a parameter, member or header with an invalid value. */
    public static Problem invalid(String name, Object value, String allowed) {
        return ProblemType.INVALID_REQUEST.because(
                "A value is invalid (" + name + "=" + shown(value) + ", allowed: " + allowed + ")");
    }

    /** Creates the error for a name that the operation does not know. */
    static Problem unknown(String kind, String name, List<String> known) {
        return ProblemType.INVALID_REQUEST.because("Unknown " + kind + " " + shown(name) + " (allowed: "
                + (known.isEmpty() ? "none" : String.join(", ", known)) + ")");
    }

    public static Problem internalError() {
        return ProblemType.INTERNAL_ERROR.because(
                "The node failed to process the request. The request may or may not have taken effect.");
    }

    /** Shortens a client's text for use in an error. */
    static String shown(Object value) {
        return LineSanitizer.of(value.toString(), SHOWN_CHARACTERS_MAX);
    }

    /** Returns the same error with the parameter that has caused it. */
    public Problem about(String name) {
        return new Problem(type, detail(), name);
    }

    /** Returns the parameter that has caused the error, or an empty string. */
    public String parameter() {
        return parameter;
    }

    public int status() {
        return type.status();
    }

    ProblemType type() {
        return type;
    }

    String detail() {
        return String.valueOf(getMessage());
    }

    Map<String, String> headers() {
        var headers = new LinkedHashMap<String, String>();
        headers.put("Content-Type", MEDIA_TYPE);
        if (type == ProblemType.UNAUTHENTICATED) {
            headers.put("WWW-Authenticate", "Basic realm=\"QuorumMQ\", charset=\"UTF-8\"");
        }
        if (type == ProblemType.INVALID_TOKEN) {
            headers.put("WWW-Authenticate", "Bearer realm=\"QuorumMQ\", error=\"invalid_token\"");
        }
        if (type == ProblemType.UNSUPPORTED_ENCODING) {
            headers.put("Accept-Encoding", "identity");
        }
        if (type.retryAfterSeconds() > 0) {
            headers.put("Retry-After", Long.toString(type.retryAfterSeconds()));
        }
        return headers;
    }

    byte[] body(long requestId) {
        return JsonBody.toLine(members(requestId));
    }

    /** Returns the members of the response in a map that the caller may change. */
    public Map<String, Object> members(long requestId) {
        var members = new LinkedHashMap<String, Object>();
        members.put("type", type.uri());
        members.put("title", type.title());
        members.put("status", type.status());
        members.put("detail", detail());
        members.put("requestId", Long.toString(requestId));
        return members;
    }

    Response toResponse(long requestId) {
        var response = Response.status(type.status()).entity(body(requestId));
        headers().forEach(response::header);
        return response.build();
    }
}
