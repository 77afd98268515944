/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

/** Thrown when the cluster violates a guarantee during or after a fault. */
public final class FaultFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message states the guarantee and what was observed instead. */
    public FaultFailure(String message) {
        super(message);
    }
}
