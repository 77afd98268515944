/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/** Thrown when a disk operation fails that must not fail. This replica cannot continue, and the process must halt. */
public final class StoreFailureException extends RuntimeException {
    StoreFailureException(String what, Throwable cause) {
        super("storage failure: " + what + ": " + cause, cause);
    }
}
