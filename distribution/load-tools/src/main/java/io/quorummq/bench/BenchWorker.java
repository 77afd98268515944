/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

/** A producer or consumer in a benchmark round. A failure stops the worker and is recorded in the round's metrics. */
interface BenchWorker extends AutoCloseable {
    /** Starts the worker. Called once. */
    void start();

    /**
     * Returns whether the worker has finished, because it has nothing more to send, receiving was stopped, or it
     * failed.
     */
    boolean ended();

    /** Closes the worker's connection. Called once, whether or not the worker has finished. */
    @Override
    void close();
}
