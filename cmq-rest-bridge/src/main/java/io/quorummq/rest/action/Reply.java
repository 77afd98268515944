/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import java.util.Map;

/**
 * The response to a request, as data that each protocol encodes in its own format.
 *
 * @param message the error message; empty on success
 * @param members the other members of the response in order, which are strings, integers, and lists and maps of
 *     these; not copied
 */
public record Reply(CmqError outcome, String message, Map<String, Object> members) {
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
        return new Reply(CmqError.SUCCESS, "", members);
    }

    /** Returns an error response with CMQ's code and message. */
    public static Reply error(CmqException refusal) {
        return new Reply(refusal.error(), refusal.message(), Map.of());
    }
}
