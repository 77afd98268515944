/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.Accounts;

/**
 * The user on whose permission a subscription delivers.
 *
 * @param account the user's account, which for an external user has the roles of the login that made it the owner
 * @param serial distinguishes the user from a later one with the same name
 */
public record SubscriptionOwner(String account, String serial) {
    public String id() {
        return Accounts.idOf(account);
    }

    boolean isSameUser(SubscriptionOwner other) {
        return id().equals(other.id()) && serial.equals(other.serial);
    }
}
