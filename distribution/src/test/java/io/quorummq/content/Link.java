/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.model.Client.RejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A client connection that sends, and receives from one queue. */
@SuppressWarnings("try") // Each client library has its own exceptions.
interface Link extends AutoCloseable {
    Duration PATIENCE = Duration.ofMinutes(3);
    int POLL_MILLIS = 1000;

    /** Waits for the confirmation. After a {@link RejectedException}, the connection may be closed. */
    void send(String queue, Specimen message) throws Exception;

    /** Returns and acknowledges the messages that arrive soon. An empty result says nothing about the queue. */
    List<Content> poll(String queue) throws Exception;

    /** Sends the message that was received last, with all that the broker and the client library have added to it. */
    void forward(String queue) throws Exception;

    /** Returns all properties, headers and annotations that the library shows of the message that was received last. */
    default Map<String, Object> shown() throws Exception {
        throw new UnsupportedOperationException();
    }
}
