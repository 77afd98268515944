/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import java.util.List;
import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * The delayed messages that a queue holds in memory even though they are due much later. The delay scheduler takes them
 * through this interface and moves them to disk to free memory.
 */
public interface DistantDelays {
    /** Removes and returns up to the given number of messages, or an empty list if none remain. */
    List<MessageReference> take(int most);

    /** Returns a message to memory because it could not be moved to a bucket. */
    void keep(MessageReference ref);
}
