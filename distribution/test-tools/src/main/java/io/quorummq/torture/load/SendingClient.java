/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.List;

/**
 * A client of the fault-injection test that sends to one queue or topic and survives any
 * number of failures. A send returns once it has been acknowledged; after an exception, its outcome is unknown. Not
 * thread-safe.
 */
interface SendingClient extends AutoCloseable {
    /**
     * Returns the producer names under which the history records this producer's messages, one for each copy that the
     * broker makes.
     */
    default List<String> copiesOf(String producer) {
        return List.of(producer);
    }

    /** Sends a message with the given delay, which must be in whole seconds if the protocol has no finer resolution. */
    void send(String body, Duration delay) throws Exception;

    /** Sends a message that is stored only once, however often it is sent with the given ID. */
    void sendOnce(String body, String id) throws Exception;

    /**
     * Sends several messages atomically.
     *
     * @param beforeCommit run immediately before the commit is requested; if it has not run, the messages are never
     *     stored
     */
    void sendAtomically(List<String> bodies, Duration delay, Runnable beforeCommit) throws Exception;

    /** Makes the client usable again after an exception, as an application would. */
    void recover();

    @Override
    void close();

    /** A client that can have several sends in flight. */
    interface PipeliningClient {
        /**
         * Sends the messages and returns once each has been acknowledged individually. After an exception, the outcome
         * of all of them is unknown.
         */
        void sendPipelined(List<String> bodies, Duration delay) throws Exception;
    }

    /** A client that can send without requesting acknowledgments. */
    interface StreamingClient {
        /**
         * Sends without waiting, and returns once the last message has been acknowledged. The outcome of the others
         * remains unknown.
         */
        void stream(List<String> bodies) throws Exception;
    }

    /** A client that can roll back its sends. */
    interface RollbackClient {
        /** Sends messages in a transaction and rolls it back. None of them may ever be received. */
        void sendAndRollBack(List<String> bodies) throws Exception;
    }
}
