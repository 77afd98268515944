/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import io.quorummq.core.CmqError;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Thrown when the server rejects a call with a CMQ error. It carries the code, the module code, the message and the
 * request ID.
 */
public abstract sealed class CmqErrorResponseException extends RuntimeException permits CmqRefusal {
    private static final Pattern MODULE_CODE = Pattern.compile("\\((\\d+)\\)");

    private final String action;
    private final int code;
    private final int moduleCode;
    private final String text;
    private final String requestId;

    CmqErrorResponseException(String action, CmqReply reply) {
        super(action + " rejected: code " + reply.code() + ", " + reply.message() + ", requestId " + reply.requestId());
        this.action = action;
        this.code = reply.code();
        this.requestId = reply.requestId();
        Matcher module = MODULE_CODE.matcher(reply.message());
        var hasModule = module.lookingAt();
        this.moduleCode = hasModule ? Integer.parseInt(module.group(1)) : 0;
        this.text = reply.message().substring(hasModule ? module.end() : 0);
    }

    /** Returns whether a joined call failed with the given CMQ error. */
    public static boolean is(CompletionException failure, CmqError error) {
        return failure.getCause() instanceof CmqErrorResponseException rejection
                && rejection.code == error.code()
                && rejection.moduleCode == error.moduleCode();
    }

    /** Returns whether a retry may succeed, because no node was reachable or there is currently no leader. */
    public static boolean isTransient(CompletionException failure) {
        return (failure.getCause() instanceof CmqTransportException lost
                        && !(lost.getCause() instanceof LoginRejectedException))
                || (failure.getCause() instanceof CmqErrorResponseException rejection
                        && rejection.code == CmqError.INTERNAL_ERROR.code());
    }

    /** Returns the action that was rejected. */
    public String action() {
        return action;
    }

    /** Returns the {@code code} field of the response, which is never 0. */
    public int code() {
        return code;
    }

    /** Returns the number in parentheses at the start of the response's message, or 0 if there is none. */
    public int moduleCode() {
        return moduleCode;
    }

    /** Returns the response's message without the module code. */
    public String text() {
        return text;
    }

    /** Returns the request ID, as it appears in the server's log. */
    public String requestId() {
        return requestId;
    }
}
