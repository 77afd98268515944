/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;

/**
 * Where a message that another shard forwarded was sent.
 *
 * @param user the user who sent the message, or an empty string if the broker did
 */
public record ForwardOrigin(int shard, String user) {
    /** Adds a {@code forwarded} event to the trace of a message that is about to be routed. */
    public void applyTo(Message message) {
        message.setUserContext(ForwardOrigin.class, this);
    }

    static Optional<ForwardOrigin> of(Message message) {
        return message.getUserContext(ForwardOrigin.class) instanceof ForwardOrigin origin
                ? Optional.of(origin)
                : Optional.empty();
    }

    String detail() {
        return "from shard " + shard;
    }
}
