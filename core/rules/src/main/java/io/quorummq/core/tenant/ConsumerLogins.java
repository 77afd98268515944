/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One shard's memory of which logins consume which queues and topics over JMS, AMQP, STOMP and MQTT. A consumer is
 * recorded if a split of another tenant would move its login, as for an operator.
 * No method blocks, and all work after the engine has stopped.
 */
public interface ConsumerLogins {
    /** Returns a group for each login that this shard serves, that moves with a name of the tenant and is tied to this shard, ordered by login. */
    List<Group> groups(TenantName tenant);

    /** Returns the logins that own persistent MQTT sessions, which only a move of the whole default tenant takes along. */
    Set<String> sessionOwners();

    /** Returns the logins that would lose a persistent MQTT session if the whole tenant moved. */
    List<String> separatedFromSessionsBy(TenantName tenant);

    /** Returns the logins that would lose a queue or topic that they consume if the range moved to another shard. */
    default List<String> separatedBy(TenantName tenant, NameRange range) {
        return groups(tenant).stream()
                .filter(group -> group.isSeparatedBy(range))
                .map(Group::login)
                .toList();
    }

    /**
     * A login and the names that must stay on its shard. All names are in lower case and relative to the tenant.
     *
     * @param near the name with which the login moves; if empty, no split of this tenant moves the login
     * @param prefixes the names that the login's wildcard subscriptions can match
     * @param isTiedToShard whether the login has persistent MQTT sessions or consumes names of other tenants, which it
     *     loses if it moves
     */
    record Group(
            String login, Optional<String> near, Set<String> names, Set<NamePrefix> prefixes, boolean isTiedToShard) {
        /** Makes defensive copies of the sets. */
        public Group {
            names = Set.copyOf(names);
            prefixes = Set.copyOf(prefixes);
        }

        /** Returns whether moving the range would leave the login and one of its names on different shards. */
        public boolean isSeparatedBy(NameRange range) {
            if (near.filter(range::contains).isPresent()) {
                return isTiedToShard
                        || !names.stream().allMatch(range::contains)
                        || !prefixes.stream().allMatch(prefix -> prefix.isWithin(range));
            }
            return names.stream().anyMatch(range::contains)
                    || prefixes.stream().anyMatch(prefix -> prefix.overlaps(range));
        }
    }
}
