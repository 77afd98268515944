/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

/** A request that is refused, with its HTTP status and a sentence for the person at the browser. */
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
