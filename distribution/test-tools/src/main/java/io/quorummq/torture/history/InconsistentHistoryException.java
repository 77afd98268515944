/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

/**
 * Thrown when a client reports an impossible event to the {@link ClientHistory}. This indicates a bug in the load generator,
 * not in the cluster.
 */
public final class InconsistentHistoryException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    InconsistentHistoryException(String message) {
        super(message);
    }
}
