/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

/**
 * Thrown when the client workload of the fault-injection test fails in a way that no fault
 * excuses: a client hangs, or remaining messages are not delivered.
 */
public final class LoadFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LoadFailure(String message) {
        super(message);
    }
}
