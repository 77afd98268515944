/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.CmqError;
import java.util.List;
import java.util.Optional;

/** Selects the messages of a topic that a subscription receives. */
public sealed interface SubscriptionFilter {
    /** The filter that matches every message of a topic that filters by tags. */
    SubscriptionFilter ALL = new ByTags(Tags.NONE);

    /**
     * Returns whether a message with these tags and this routing key matches. The values may violate CMQ's constraints,
     * because the message may have been sent over JMS.
     */
    boolean matches(List<String> tags, Optional<String> routingKey);

    /** Returns this filter without its tags. Binding keys stay. */
    SubscriptionFilter withoutTags();

    /** Matches messages that have any of these tags, or all messages if no tags are given. */
    record ByTags(Tags tags) implements SubscriptionFilter {
        @Override
        public boolean matches(List<String> given, Optional<String> routingKey) {
            return tags.values().isEmpty() || tags.values().stream().anyMatch(given::contains);
        }

        @Override
        public SubscriptionFilter withoutTags() {
            return ALL;
        }
    }

    /** Matches messages whose routing key matches any of these patterns. A missing key has no words. */
    record ByRoutingKey(List<BindingKey> keys) implements SubscriptionFilter {
        /** Rejects an empty list of keys (4000/10710). */
        public ByRoutingKey {
            keys = List.copyOf(keys);
            if (keys.isEmpty()) {
                throw CmqError.LACKS_BINDING_KEY.exception();
            }
        }

        @Override
        public boolean matches(List<String> given, Optional<String> routingKey) {
            return keys.stream().anyMatch(key -> key.matches(routingKey.orElse("")));
        }

        @Override
        public SubscriptionFilter withoutTags() {
            return this;
        }
    }
}
