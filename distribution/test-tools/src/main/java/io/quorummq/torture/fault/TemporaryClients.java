/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

/**
 * A handle on additional clients of the fault-injection test that run for the duration of
 * one fault and retry requests that receive no response.
 */
public interface TemporaryClients extends AutoCloseable {
    /** Returns whether every connection of every client has received a response. */
    boolean areServed();

    /** Returns the number of requests that were retried because no response had arrived. */
    long repetitions();

    /** Stops the clients after their current operations, and fails if any of them hangs. */
    @Override
    void close();
}
