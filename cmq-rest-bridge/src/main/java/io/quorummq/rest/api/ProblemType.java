/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.CmqError;
import io.quorummq.rest.transport.LoginThrottle;
import java.util.Locale;

/** The kinds of errors that the REST API reports. The names are part of the API. */
public enum ProblemType {
    INVALID_REQUEST(400, "Invalid request"),
    UNAUTHENTICATED(401, "Authentication required"),
    INVALID_TOKEN(401, "Invalid token"),
    PERMISSION_DENIED(403, "Permission denied"),
    TLS_REQUIRED(403, "TLS required"),
    CONFIGURATION_DISABLED(403, "Remote configuration disabled"),
    CROSS_SITE_REQUEST(403, "Cross-site request rejected"),
    NOT_FOUND(404, "Not found"),
    QUEUE_NOT_FOUND(404, "Queue not found"),
    TOPIC_NOT_FOUND(404, "Topic not found"),
    SUBSCRIPTION_NOT_FOUND(404, "Subscription not found"),
    TENANT_NOT_FOUND(404, "Tenant not found"),
    USER_NOT_FOUND(404, "User not found"),
    METHOD_NOT_ALLOWED(405, "Method not allowed"),
    ALREADY_EXISTS(409, "Name already in use"),
    LIMIT_REACHED(409, "Limit reached"),
    CONFLICT(409, "Conflict with the current state"),
    NO_MATCHING_SUBSCRIPTION(409, "No matching subscription"),
    LEASE_ENDED(410, "Lease ended"),
    PRECONDITION_FAILED(412, "Precondition failed"),
    TOO_LARGE(413, "Content too large"),
    URI_TOO_LONG(414, "URI too long"),
    UNSUPPORTED_ENCODING(415, "Unsupported content encoding"),
    THROTTLED(429, "Request throttled", 1),
    TOO_MANY_FAILED_LOGINS(429, "Too many failed logins", LoginThrottle.WINDOW.toSeconds()),
    HEADERS_TOO_LARGE(431, "Request headers too large"),
    INTERNAL_ERROR(500, "Internal error; outcome unknown"),
    NOT_IMPLEMENTED(501, "Not implemented"),
    UNAVAILABLE(503, "Service unavailable", 1),
    OUTCOME_UNKNOWN(504, "Outcome unknown"),
    STORAGE_FULL(507, "Storage full", 5);

    private final int status;
    private final String title;
    private final long retryAfterSeconds;

    ProblemType(int status, String title) {
        this(status, title, 0);
    }

    ProblemType(int status, String title, long retryAfterSeconds) {
        this.status = status;
        this.title = title;
        this.retryAfterSeconds = retryAfterSeconds;
    }

    int status() {
        return status;
    }

    String title() {
        return title;
    }

    /** Returns the value of the Retry-After header, or 0 if the response has none. */
    long retryAfterSeconds() {
        return retryAfterSeconds;
    }

    /** Returns the CMQ error under which the metrics count a request that did not reach an action. */
    CmqError countedAs() {
        return switch (this) {
            case UNAUTHENTICATED, INVALID_TOKEN, TLS_REQUIRED, CROSS_SITE_REQUEST, TOO_MANY_FAILED_LOGINS ->
                CmqError.AUTHENTICATION_FAILED;
            case THROTTLED -> CmqError.INTERFACE_FREQUENCY;
            case INTERNAL_ERROR -> CmqError.INTERNAL_ERROR;
            default -> CmqError.INVALID_PARAMETERS;
        };
    }

    String uri() {
        return "urn:quorummq:problem:" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Problem because(String detail) {
        return new Problem(this, detail);
    }
}
