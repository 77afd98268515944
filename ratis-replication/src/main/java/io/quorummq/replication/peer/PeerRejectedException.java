/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.ErrorKind;

/**
 * Thrown when the called node rejected a call without executing any of it. The message gives the reason in one line.
 */
public final class PeerRejectedException extends Exception {
    private static final long serialVersionUID = 1;

    private final ErrorKind kind;

    public PeerRejectedException(String reason) {
        this(ErrorKind.OTHER, reason);
    }

    public PeerRejectedException(ErrorKind kind, String reason) {
        super(reason);
        this.kind = kind;
    }

    /** Returns the kind. The response to a {@linkplain PeerClient#callBriefly brief call} may have lost it. */
    public ErrorKind kind() {
        return kind;
    }
}
