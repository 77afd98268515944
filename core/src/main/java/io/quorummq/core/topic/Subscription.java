/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import java.time.Instant;

/**
 * The broker's metadata for one CMQ subscription.
 *
 * @param id "subsc-" followed by eight characters; stable for the life of the subscription
 * @param owner the ID of the credential that created it
 */
public record Subscription(
        TopicName topic,
        SubscriptionName name,
        String id,
        String owner,
        SubscriptionTarget target,
        SubscriptionFilter filter,
        Instant created,
        Instant modified) {}
