/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.List;

/**
 * A client that sends to one queue or topic, used by one thread, through any number of failures. A send returns when it was
 * acknowledged; after an exception its outcome is unknown.
 */
interface SendingClient extends AutoCloseable {
    /** The names under which the history knows this producer's messages: one for each copy that the broker makes of them. */
    default List<String> copiesOf(String producer) {
        return List.of(producer);
    }

    /** Sends a message that comes after this delay, of whole seconds where its protocol knows no less. */
    void send(String body, Duration delay) throws Exception;

    /** Sends a message that is stored once, however often it is sent with this id. */
    void sendOnce(String body, String id) throws Exception;

    /**
     * Sends messages of which all are stored or none.
     *
     * @param beforeCommit is run right before it is asked that they be stored; if it was not, they never are
     */
    void sendTogether(List<String> bodies, Duration delay, Runnable beforeCommit) throws Exception;

    /** After an exception: makes the client usable again, as an application would. */
    void recover();

    @Override
    void close();

    /** A client that can have several sends under way. */
    interface SideBySide {
        /** Returns when each message was acknowledged by itself; after an exception the outcome of all is unknown. */
        void sendSideBySide(List<String> bodies, Duration delay) throws Exception;
    }

    /** A client that can send without asking for acknowledgements. */
    interface Streaming {
        /** Sends without waiting, and returns when the last message was acknowledged. The outcome of the others stays unknown. */
        void stream(List<String> bodies) throws Exception;
    }

    /** A client that can change its mind. */
    interface Withdrawing {
        /** Sends messages in a transaction that is rolled back: none of them is ever to be received. */
        void sendAndRollBack(List<String> bodies) throws Exception;
    }
}
