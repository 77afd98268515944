/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.Accounts;
import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides what one caller may do with the subscriptions of other users, and who owns those that it creates or changes.
 *
 * @param account empty for this process itself
 */
record SubscriptionAccess(SubscriptionOwners owners, FeatureLevel level, String account) {
    private static final String OWNER = "owner";

    /** An ID has no space, which in an account would be followed by roles. */
    private static final Pattern ID = Pattern.compile("[^\\s\\p{Cntrl}]{1,1024}");

    /** Returns whether the caller may change the subscription and see its URL. The creator stands in for a missing owner. */
    boolean controls(Subscription subscription) {
        return account.isEmpty()
                || subscription
                        .owner()
                        .map(owner -> owner.isSameUser(owners.ownerFor(account)))
                        .orElseGet(() -> subscription.creator().equals(Accounts.idOf(account)))
                || owners.isManager(account);
    }

    /** Returns the subscription, provided that the caller {@link #controls} it. */
    Subscription requireControl(Subscription subscription) {
        if (!controls(subscription)) {
            throw CmqError.NO_PERMISSION.because(
                    "subscriptionName",
                    subscription.name(),
                    "a subscription that this SecretId owns, because it lacks the permission manage");
        }
        return subscription;
    }

    /** Returns the owner of a new subscription. A named one need not exist, so that an import can precede its users. */
    Optional<SubscriptionOwner> ownerOfNew(SubscriptionTarget target, Optional<String> named) {
        return named.isPresent() ? Optional.of(assign(named.get(), target)) : caller(target);
    }

    /**
     * Returns the owner after a change. A user who redirects a subscription takes it over, because the new endpoint would
     * otherwise outlast that user's permission.
     */
    Optional<SubscriptionOwner> ownerOfChanged(Subscription before, SubscriptionTarget target, Optional<String> named) {
        if (named.isPresent()) {
            var owner = assign(named.get(), target);
            if (!owner.account().equals(account) && !owners.isBuiltIn(owner.id())) {
                throw CmqError.PARAMETERS_ERROR.because(OWNER, owner.id(), "the ID of a user in 'credential list'");
            }
            return Optional.of(owner);
        }
        var isRedirected = !target.endpoint().equals(before.target().endpoint());
        return isRedirected && !isAdministrator() ? caller(target) : before.owner();
    }

    private SubscriptionOwner assign(String id, SubscriptionTarget target) {
        if (!level.allows(FeatureLevel.SUBSCRIPTION_OWNERS)) {
            throw CmqError.PARAMETERS_ERROR.because(OWNER, id, "no owner until every node is upgraded");
        }
        if (!ID.matcher(id).matches()) {
            throw CmqError.PARAMETERS_ERROR.because(OWNER, id, "the ID of a user");
        }
        if (id.equals(Accounts.idOf(account))) {
            return caller(target).orElseThrow();
        }
        if (!isAdministrator()) {
            throw CmqError.NO_PERMISSION.because(
                    OWNER, id, "the caller's own ID, because it lacks the role quorummq-admin");
        }
        return owners.ownerFor(id);
    }

    private Optional<SubscriptionOwner> caller(SubscriptionTarget target) {
        if (account.isEmpty() || !level.allows(FeatureLevel.SUBSCRIPTION_OWNERS)) {
            return Optional.empty();
        }
        if (target instanceof SubscriptionTarget.HttpTarget
                && owners.isExternal(account)
                && !owners.isManager(account)) {
            throw CmqError.NO_PERMISSION.because(
                    "SecretId",
                    Accounts.idOf(account),
                    "a built-in user or one with the permission manage, because a webhook could not stop when its"
                            + " owner is removed from the directory");
        }
        return Optional.of(owners.ownerFor(account));
    }

    private boolean isAdministrator() {
        return account.isEmpty() || owners.isAdministrator(account);
    }
}
