/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.tenant.TenantName;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Assigns each durable subscription whose queue name does not identify its client to the first client that resumes it. Two
 * clients that shared it would each miss the messages of the other.
 */
public final class SubscriptionClaims {
    private static final String KIND = "quorummq.subscription-client-id";
    private static final int CLAIMS_MAX = 10_000;

    private final ActiveMQServer server;
    private final FeatureLevel level;
    private final KeyValueRecords records;

    /** The last client of each subscription before claims were enabled. It may stay connected for long afterward. */
    private final Map<String, String> earlier = new ConcurrentHashMap<>();

    public SubscriptionClaims(ActiveMQServer server, FeatureLevel level, UnreadableItems unreadable) {
        this.server = server;
        this.level = level;
        this.records = new KeyValueRecords(KIND, server::getStorageManager, unreadable);
    }

    boolean areEnabled() {
        return level.allows(FeatureLevel.SUBSCRIPTION_CLAIMS);
    }

    /** Returns the client to which the queue belongs, if any. An unreadable claim counts for the client that asks. */
    Optional<String> claimantOf(TenantName tenant, String queue, String client) {
        var key = keyOf(tenant, queue);
        return records.find(key, new Label(queue, "client-id"), Function.identity(), () -> client)
                .or(() -> Optional.ofNullable(earlier.get(key)));
    }

    /** Returns whether the queue belongs to the client, which it does from now on if no other has claimed it. */
    public synchronized boolean claim(TenantName tenant, String queue, String client) throws Exception {
        var key = keyOf(tenant, queue);
        if (!areEnabled()) {
            if (earlier.size() < CLAIMS_MAX || earlier.containsKey(key)) {
                earlier.put(key, client);
            }
            return true;
        }
        var isOwn = claimantOf(tenant, queue, client).orElse(client).equals(client);
        if (isOwn
                && !records.contains(key)
                && server.getStorageManager().getPersistedKeyValuePairs(KIND).size() < CLAIMS_MAX) {
            records.store(key, client);
        }
        return isOwn;
    }

    private static String keyOf(TenantName tenant, String queue) {
        return tenant + " " + queue;
    }
}
