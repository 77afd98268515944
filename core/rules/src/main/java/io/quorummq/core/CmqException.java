/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/**
 * An error that is reported to a client of the CMQ API, with one of the codes of {@link CmqError}. This is the only
 * exception that callers should expect.
 */
public final class CmqException extends RuntimeException {
    private final ErrorDetails details;

    public CmqException(ErrorDetails details) {
        // Omit the stack trace: "no message" is returned thousands of times per second and does not indicate a bug.
        super(details.text(), null, false, false);
        this.details = details;
    }

    /** Returns the same error with a kind. */
    public CmqException withKind(ErrorKind kind) {
        return new CmqException(details.withKind(kind));
    }

    public ErrorDetails details() {
        return details;
    }

    /** Returns the entry of CMQ's error table that this exception reports. */
    public CmqError error() {
        return details.error();
    }

    /** Returns the error text in the format that CMQ sends: {@code (moduleCode)text}. */
    public String message() {
        return details.message();
    }

    /** Returns the same error, with a text that says where in a larger input its cause is. */
    public CmqException at(String place) {
        var finding = place + ": " + details.parameter() + details.finding();
        return new CmqException(
                new ErrorDetails(error(), details.kind(), place + ": " + details.text(), "", finding, details.rule()));
    }
}
