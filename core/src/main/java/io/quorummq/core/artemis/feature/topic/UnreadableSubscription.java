/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.Tags;
import java.util.List;
import java.util.Optional;

/**
 * The known parts of a subscription whose record cannot be read.
 *
 * @param topic the address of its topic
 * @param name its name, or else its ID
 */
record UnreadableSubscription(String id, Optional<String> topic, String name, Optional<SubscriptionFilter> filter) {
    /** Returns its filter, or one that matches every message if that is unknown. */
    SubscriptionFilterAdapter matcher() {
        return new SubscriptionFilterAdapter(
                filter.orElseGet(() -> new SubscriptionFilter.ByTags(new Tags(List.of()))));
    }
}
