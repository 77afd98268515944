/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.util.List;

/**
 * A client of the fault-injection test that receives from one queue and survives any number
 * of failures. Not thread-safe.
 */
interface ReceivingClient extends AutoCloseable {
    /** Returns the next batch of messages, or an empty list if none arrived within a second or two. */
    List<ReceivedLoadMessage> receive() throws Exception;

    /**
     * Deletes the messages and waits for the acknowledgment. After an exception, the outcome is unknown. A
     * transactional client must be given all messages from the last receive.
     *
     * @return the messages that the broker reports as not deleted
     */
    List<ReceivedLoadMessage> delete(List<ReceivedLoadMessage> received) throws Exception;

    /** Makes the client usable again after an exception, as an application would. */
    void recover();

    @Override
    void close();
}
