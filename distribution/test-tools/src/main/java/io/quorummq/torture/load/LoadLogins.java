/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.NameRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The credentials of the load's JMS and core clients. In a spread tenant, a client logs in on another shard than its
 * queue or topic. Only the consumers of the delayed messages log in near their queue, and follow it through a split.
 */
public final class LoadLogins {
    /**
     * The names that a spread tenant has away from its home shard. The range separates the topic from two of its three
     * subscribed queues, and from its dead-letter queue.
     */
    public static final NameRange AWAY =
            new NameRange(LoadQueues.PREFIX + "l", Optional.of(LoadSubscription.QUEUE_BLUE.targetName()));

    /** The queues and the topic that have JMS clients. */
    public static final List<String> JMS_NAMES =
            List.of(LoadQueues.SHARED, LoadQueues.ORDERED, LoadQueues.LATER, LoadTopic.NAME);

    private final Credential home;
    private final Map<String, Credential> near;

    private LoadLogins(Credential home, Map<String, Credential> near) {
        this.home = home;
        this.near = Map.copyOf(near);
    }

    /** Returns the logins for a tenant that is on one shard. */
    public static LoadLogins of(Credential login) {
        return new LoadLogins(login, Map.of());
    }

    /** Creates the logins for a spread tenant, given its credential without {@code --near}. */
    public static LoadLogins spread(Credential home, NearLoginFactory factory) throws Exception {
        var near = new HashMap<String, Credential>();
        near.put(LoadQueues.LATER, factory.createNear(LoadQueues.LATER));
        // No split moves this name, so its producers keep their outboxes.
        near.put(AWAY.from(), factory.createNear(AWAY.from()));
        return new LoadLogins(home, near);
    }

    /** Returns the credential that is served by the tenant's home shard. */
    public Credential home() {
        return home;
    }

    Credential consumerOf(String name) {
        return near.getOrDefault(name, producerOf(name));
    }

    Credential producerOf(String name) {
        return AWAY.contains(name) ? home : near.getOrDefault(AWAY.from(), home);
    }

    /** Creates a credential that is served by the shard of a name. */
    public interface NearLoginFactory {
        Credential createNear(String name) throws Exception;
    }
}
