/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import java.util.Optional;

/** Looks up the users who own and manage subscriptions. No method blocks. */
public interface SubscriptionOwners {
    boolean isBuiltIn(String account);

    boolean isExternal(String account);

    boolean isAdministrator(String account);

    /** Returns the owner that stands for the present user with this account. */
    SubscriptionOwner ownerFor(String account);

    /** Returns whether the account has the permission {@code manage} in its tenant. */
    boolean isManager(String account);

    /** Returns why the subscription keeps its messages instead of delivering them, or empty if it delivers. */
    Optional<String> holdReason(Subscription subscription);
}
