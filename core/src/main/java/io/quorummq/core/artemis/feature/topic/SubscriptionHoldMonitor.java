/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionOwners;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when a subscription is held or released, and delivers what a released subscription has kept for its queue. */
final class SubscriptionHoldMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionHoldMonitor.class);

    private final SubscriptionManager subscriptions;
    private final SubscriptionOwners owners;
    private final HeldMessageMover mover;
    private Set<String> held = Set.of();

    SubscriptionHoldMonitor(SubscriptionManager subscriptions, SubscriptionOwners owners, HeldMessageMover mover) {
        this.subscriptions = subscriptions;
        this.owners = owners;
        this.mover = mover;
    }

    /** Must not be called concurrently. */
    void check() {
        var now = new HashSet<String>();
        subscriptions.all().filter(this::checkHold).forEach(subscription -> now.add(subscription.id()));
        held = now;
    }

    private boolean checkHold(Subscription subscription) {
        var reason = owners.holdReason(subscription);
        var wasHeld = held.contains(subscription.id());
        if (reason.isPresent() && !wasHeld) {
            LOG.warn(
                    "Subscription {}/{} keeps its messages instead of delivering them, because {}. Restore the"
                            + " permission, assign another owner or delete the subscription.",
                    subscription.topic(),
                    subscription.name(),
                    reason.get());
        } else if (reason.isEmpty() && wasHeld) {
            LOG.info("Subscription {}/{} delivers again", subscription.topic(), subscription.name());
        }
        if (reason.isEmpty()) {
            subscriptions
                    .forwarderOf(subscription)
                    .ifPresent(forwarder ->
                            forwarder.backlogToMove().ifPresent(backlog -> mover.start(backlog, forwarder)));
        }
        return reason.isPresent();
    }
}
