/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.topic.SubscriptionFilter;
import java.util.Optional;

/**
 * The known parts of a subscription whose record cannot be read.
 *
 * @param topic the address of its topic
 * @param name its name, or else its ID
 */
record UnreadableSubscription(String id, Optional<String> topic, String name, Optional<SubscriptionFilter> filter) {
    /** Returns the name of the object under which it is reported. */
    String owner() {
        return topic.orElse(id);
    }

    String item() {
        return "subscription " + name;
    }
}
