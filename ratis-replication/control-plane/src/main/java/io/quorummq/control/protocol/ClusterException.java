/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.ErrorKind;
import io.quorummq.replication.peer.PeerRejectedException;

/**
 * Thrown when a cluster request failed or its outcome is unknown. The message is a single line intended for the
 * operator.
 */
public final class ClusterException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isRefusal;

    ClusterException(String message, boolean isRefusal, Throwable cause) {
        super(message, cause);
        this.isRefusal = isRefusal;
    }

    /** Returns whether a node rejected the request, in which case it certainly had no effect. */
    public boolean isRejection() {
        return isRefusal;
    }

    public ErrorKind kind() {
        return getCause() instanceof PeerRejectedException rejection ? rejection.kind() : ErrorKind.OTHER;
    }
}
