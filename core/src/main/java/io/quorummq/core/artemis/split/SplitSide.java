/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;

/**
 * One of the two shards that result from a split. The new shard keeps only the tenant or range that moves, and the
 * source shard keeps everything else.
 *
 * @param tenant the tenant that moves, or whose names do
 * @param range the names that move, or empty if the whole tenant moves
 */
public record SplitSide(TenantName tenant, Optional<NameRange> range, boolean isNewShard) {
    /** Precedes the topic in the address of a retained MQTT message. */
    private static final String RETAINED = "$sys.mqtt.retain.";

    /** Names the broker's own addresses. Both sides must agree on them, even if their nodes' configurations differ. */
    private static final Configuration DEFAULTS = new ConfigurationImpl();

    /**
     * Returns false only for an address that this side does not keep, whichever other tenants exist. Any address may
     * belong to the default tenant, because that depends on the other tenants.
     */
    public boolean mayKeepAddress(String address) {
        return (tenant.isDefault() && !isNewShard) || keptAddresses(Set.of()).test(address);
    }

    /**
     * Returns the test of whether this side keeps an address. Both sides keep the delay buckets, which all tenants
     * share. Each engine deletes the delayed messages of queues that it does not have in the background. The outboxes
     * stay with the source shard.
     *
     * @param recorded the tenants of which the source shard has a record
     */
    Predicate<String> keptAddresses(Set<TenantName> recorded) {
        return stored -> {
            if (InternalQueues.OUTBOX.include(SimpleString.of(stored))) {
                return !isNewShard;
            }
            var address =
                    range.isPresent() && stored.startsWith(RETAINED) ? stored.substring(RETAINED.length()) : stored;
            var named = TenantName.namedBy(address);
            var owner = named.equals(tenant) || recorded.contains(named) ? named : TenantName.DEFAULT;
            return keeps(owner, address) || InternalQueues.DELAY.include(SimpleString.of(stored));
        };
    }

    /** Returns whether this side keeps an address of the given tenant. */
    boolean keeps(TenantName owner, String address) {
        if (range.isEmpty()) {
            return keeps(owner);
        }
        var moves = owner.equals(tenant)
                && range.get().contains(TenantResolver.relativeName(owner, address))
                && !TenantResolver.isBrokerAddress(address, DEFAULTS);
        return moves == isNewShard;
    }

    /** Returns whether this side keeps the data of a tenant that belongs to none of its names, such as MQTT sessions. */
    boolean keeps(TenantName owner) {
        return (owner.equals(tenant) && range.isEmpty()) == isNewShard;
    }

    /** Returns whether this side keeps a tenant's record. Each shard of the default tenant needs the names of all tenants. */
    boolean keepsRecordOf(TenantName recorded) {
        return tenant.isDefault() || recorded.equals(tenant) || keeps(recorded);
    }
}
