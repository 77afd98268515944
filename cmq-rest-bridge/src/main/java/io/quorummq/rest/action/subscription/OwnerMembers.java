/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.topic.CmqTopicService;
import io.quorummq.core.topic.Subscription;
import java.util.Map;

/** Formats the response fields that depend on the owner of a subscription. */
final class OwnerMembers {
    private OwnerMembers() {}

    static void add(CmqTopicService topics, Subscription subscription, Map<String, Object> members) {
        members.put("endpoint", topics.endpointOf(subscription));
        subscription.owner().ifPresent(owner -> members.put("owner", owner.id()));
        topics.holdReason(subscription).ifPresent(reason -> members.put("holdReason", reason));
    }
}
