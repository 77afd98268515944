/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

/**
 * Thrown when a call never left this process. The other node was not reached, so it certainly did not execute the call.
 */
public final class NotSentException extends Exception {
    private static final long serialVersionUID = 1;

    public NotSentException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
