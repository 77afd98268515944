/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import java.time.Instant;

/**
 * What the broker knows of one topic.
 *
 * @param id "topic-" and eight characters; stable for the life of the topic
 * @param owner the id of the credential that made it; empty for a topic of JMS or AMQP that no CMQ caller has touched
 * @param maxMessageBytes the greatest body that may be published
 * @param trace whether what becomes of each message is recorded
 */
public record Topic(
        TopicName name,
        String id,
        String owner,
        int maxMessageBytes,
        FilterType filterType,
        boolean trace,
        Instant created,
        Instant modified) {}
