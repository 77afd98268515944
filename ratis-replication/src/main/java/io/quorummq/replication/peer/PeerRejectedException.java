/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

/**
 * Thrown when the called node rejected a call without executing any of it. The message gives the reason in one line.
 */
public final class PeerRejectedException extends Exception {
    private static final long serialVersionUID = 1;

    public PeerRejectedException(String reason) {
        super(reason);
    }
}
