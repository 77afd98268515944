/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

/**
 * Thrown when a client request that this node forwarded to another node was not accepted there. The request can safely
 * be retried on the same node or on another one.
 */
public final class NotForwardedException extends Exception {
    private static final long serialVersionUID = 1;

    public NotForwardedException(String reason) {
        super(reason);
    }

    public NotForwardedException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
