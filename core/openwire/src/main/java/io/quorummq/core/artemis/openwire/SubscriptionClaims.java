/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.tenant.TenantName;
import java.util.function.Function;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Assigns each durable subscription that was stored without a client ID to the first client ID that resumes it. Two
 * clients that shared it would each miss the messages of the other.
 */
final class SubscriptionClaims {
    private static final String KIND = "quorummq.subscription-client-id";
    private static final int CLAIMS_MAX = 10_000;

    private final ActiveMQServer server;
    private final FeatureLevel level;
    private final KeyValueRecords records;

    SubscriptionClaims(ActiveMQServer server, FeatureLevel level, UnreadableItems unreadable) {
        this.server = server;
        this.level = level;
        this.records = new KeyValueRecords(KIND, server::getStorageManager, unreadable);
    }

    /** Returns whether the subscription belongs to the client, which it does from now on if no other has claimed it. */
    synchronized boolean claim(TenantName tenant, String subscription, String clientId) throws Exception {
        var key = tenant + " " + subscription;
        var claimant = records.find(key, new Label(subscription, "client-id"), Function.identity(), () -> clientId);
        if (claimant.isEmpty()
                && level.allows(FeatureLevel.SUBSCRIPTION_OWNERS)
                && server.getStorageManager().getPersistedKeyValuePairs(KIND).size() < CLAIMS_MAX) {
            records.store(key, clientId);
        }
        return claimant.orElse(clientId).equals(clientId);
    }
}
