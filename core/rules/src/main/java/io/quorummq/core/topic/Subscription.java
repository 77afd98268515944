/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.Revision;
import java.time.Instant;
import java.util.Optional;

/**
 * The broker's metadata for one CMQ subscription.
 *
 * @param id "subsc-" followed by eight characters; stable for the life of the subscription
 * @param creator the ID of the credential that created it
 * @param owner empty if it was created before subscriptions had owners; it then delivers regardless of any user
 */
public record Subscription(
        TopicName topic,
        SubscriptionName name,
        String id,
        String creator,
        Optional<SubscriptionOwner> owner,
        SubscriptionTarget target,
        SubscriptionFilter filter,
        Instant created,
        Instant modified) {
    public Subscription withOwner(Optional<SubscriptionOwner> other) {
        return new Subscription(topic, name, id, creator, other, target, filter, created, modified);
    }

    /** Returns the changed subscription, whose modification time is always later than this one's. */
    public Subscription changed(SubscriptionTarget newTarget, SubscriptionFilter newFilter, Instant time) {
        var later = time.isAfter(modified) ? time : modified.plusMillis(1);
        return new Subscription(topic, name, id, creator, owner, newTarget, newFilter, created, later);
    }

    /** Derives the revision from the modification time, because a digest of the URL and the key would help to guess them. */
    public Revision revision() {
        return Revision.of(id, modified.toEpochMilli());
    }
}
