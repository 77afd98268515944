/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.NameRules;

/** The name of a subscription, which is unique within its topic and follows CMQ's grammar for names. */
public record SubscriptionName(String value) {
    /** Rejects a name that CMQ's grammar does not allow with 4000/10580. */
    public SubscriptionName {
        if (!NameRules.isCmqName(value)) {
            throw CmqError.SUBSCRIPTION_NAME_FORMAT.because("subscriptionName", value);
        }
    }

    /** Returns whether CMQ treats both names as the same subscription. */
    public boolean matches(SubscriptionName other) {
        return value.equalsIgnoreCase(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
