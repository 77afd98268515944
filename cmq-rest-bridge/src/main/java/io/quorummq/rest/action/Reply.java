/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorDetails;
import java.util.Map;

/**
 * The response to a request, as data that each protocol encodes in its own format.
 *
 * @param details the error, which is {@link CmqError#SUCCESS} if there is none
 * @param members the other members of the response in order, which are strings, integers, and lists and maps of
 *     these; not copied
 */
public record Reply(ErrorDetails details, Map<String, Object> members) {
    private static final ErrorDetails NO_ERROR = CmqError.SUCCESS.exception().details();
    private static final Reply DONE = of(Map.of());

    /** Returns a successful response without members. */
    public static Reply done() {
        return DONE;
    }

    /** Returns a successful response with one member. */
    public static Reply of(String name, Object value) {
        return of(Map.of(name, value));
    }

    /** Returns a successful response with the given members. */
    public static Reply of(Map<String, Object> members) {
        return new Reply(NO_ERROR, members);
    }

    /** Returns an error response with CMQ's code and message. */
    public static Reply error(CmqException refusal) {
        return new Reply(refusal.details(), Map.of());
    }

    public CmqError outcome() {
        return details.error();
    }

    /** Returns the error message, which is empty on success. */
    public String message() {
        return details.message();
    }
}
