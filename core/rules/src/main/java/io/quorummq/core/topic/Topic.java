/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.Limits;
import io.quorummq.core.Revision;
import java.time.Instant;

/**
 * The broker's metadata for one topic.
 *
 * @param id "topic-" followed by eight characters; stable for the life of the topic
 * @param owner the ID of the credential that created it; empty for a JMS or AMQP topic that no CMQ caller has
 *     changed
 * @param maxMessageBytes the maximum size of a published body
 * @param trace whether message tracing is enabled
 */
public record Topic(
        TopicName name,
        String id,
        String owner,
        int maxMessageBytes,
        FilterType filterType,
        boolean trace,
        Instant created,
        Instant modified) {
    /** The {@code maxMessageBytes} of a topic without a limit of its own. No node accepts a larger body over HTTP. */
    public static final int NO_SIZE_LIMIT = Limits.DEFAULT.messageBytes();

    public Revision revision() {
        return Revision.of(id, maxMessageBytes, filterType.number(), trace);
    }
}
