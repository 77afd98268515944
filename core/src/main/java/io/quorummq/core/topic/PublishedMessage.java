/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A message that a CMQ caller publishes to a topic. */
public record PublishedMessage(String body, Tags tags, Optional<RoutingKey> routingKey) {
    /** Returns the size of the body as CMQ counts it, in UTF-8 bytes. */
    public int size() {
        return body.getBytes(StandardCharsets.UTF_8).length;
    }
}
