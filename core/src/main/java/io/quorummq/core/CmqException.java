/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/**
 * An error that is reported to a client of the CMQ API, with one of the codes of {@link CmqError}. This is the only
 * exception that callers should expect.
 */
public final class CmqException extends RuntimeException {
    private final CmqError error;

    CmqException(CmqError error, String text) {
        // Omit the stack trace: "no message" is returned thousands of times per second and does not indicate a bug.
        super(text, null, false, false);
        this.error = error;
    }

    /** Returns the entry of CMQ's error table that this exception reports. */
    public CmqError error() {
        return error;
    }

    /** Returns the error text in the format that CMQ sends: {@code (moduleCode)text}. */
    public String message() {
        return "(" + error.moduleCode() + ")" + getMessage();
    }
}
