/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.List;

/** Creates the producers and consumers of a benchmark round, which all use the same protocol and broker. */
interface BenchWorkerFactory extends AutoCloseable {
    /** Ensures that the round's queues exist, if the protocol supports that. */
    void prepare() throws Exception;

    /** Returns a connected producer that has not been started. */
    BenchWorker producer(int index) throws Exception;

    /** Returns a connected consumer that has not been started. */
    BenchWorker consumer(int index) throws Exception;

    /** Returns the workers that receive what the consumers send, if they send anything. They have not been started. */
    default List<BenchWorker> outputConsumers() throws Exception {
        return List.of();
    }

    /** Describes what happens to unconsumed messages, as a phrase that follows the message count in the report. */
    String describeUnconsumed();

    /** Deletes the resources that {@link #prepare} created and closes the connections. */
    @Override
    void close();
}
