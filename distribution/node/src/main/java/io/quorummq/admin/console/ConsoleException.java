/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

/** Thrown to reject a console request. It carries the HTTP status and an error message to show to the user. */
public final class ConsoleException extends RuntimeException {
    private final int status;

    ConsoleException(int status, String sentence) {
        super(sentence, null, false, false);
        this.status = status;
    }

    public int status() {
        return status;
    }
}
