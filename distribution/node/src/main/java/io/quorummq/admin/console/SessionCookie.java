/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

/**
 * The value of the console's cookie.
 *
 * @param token the random text that identifies the session
 * @param sealed the text of the {@link SealedLogin} of an external user, and otherwise empty
 */
record SessionCookie(String token, String sealed) {
    static SessionCookie parse(String value) {
        var dot = value.indexOf('.');
        return dot < 0
                ? new SessionCookie(value, "")
                : new SessionCookie(value.substring(0, dot), value.substring(dot + 1));
    }

    String value() {
        return sealed.isEmpty() ? token : token + "." + sealed;
    }

    /** Omits both parts, so that they cannot reach a log by accident. */
    @Override
    public String toString() {
        return "SessionCookie";
    }
}
