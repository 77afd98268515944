/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

/**
 * Thrown when this node stopped being the leader before the broker performed any part of a call. The call can be
 * retried on the next leader.
 */
public final class BrokerClosedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public BrokerClosedException() {
        // The stack trace is omitted, because thousands of waiting receives fail with this exception at once.
        super("the broker has been closed", null, false, false);
    }
}
