/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import java.io.IOException;

/** Signals that the target's disk has no room for a snapshot. Nothing has been written. */
final class InsufficientSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean fitsWhileClosed;

    InsufficientSpaceException(long neededBytes, long availableBytes, boolean fitsWhileClosed) {
        super("the transfer needs " + (neededBytes >> 20) + " MB on this node's disk, but only "
                + (availableBytes >> 20) + " MB are available for it"
                + (fitsWhileClosed ? "" : "; free disk space or replace this node"));
        this.fitsWhileClosed = fitsWhileClosed;
    }

    /** Returns whether there is room for a transfer to the closed member, which leaves identical files in place. */
    boolean fitsWhileClosed() {
        return fitsWhileClosed;
    }
}
