/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.state;

/** Thrown when this replica has no hash of its state at a given log entry. The message gives the reason. */
public final class VerificationException extends Exception {
    private static final long serialVersionUID = 1;

    VerificationException(String reason) {
        super(reason);
    }
}
