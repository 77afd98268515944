/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

/** Creates the workers of a round, which all use the same protocol and broker. */
interface Workers extends AutoCloseable {
    /** Ensures that the round's queues exist, if the protocol supports that. */
    void prepare() throws Exception;

    /** Returns a connected producer that has not been started. */
    Worker producer(int index) throws Exception;

    /** Returns a connected consumer that has not been started. */
    Worker consumer(int index) throws Exception;

    /** Describes what happens to unconsumed messages, as a phrase that follows the message count in the report. */
    String fate();

    /** Deletes the resources that {@link #prepare} created and closes the connections. */
    @Override
    void close();
}
