/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.extension.BuiltInRouting;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;

/** Manages a tenant's own {@code DLQ} and {@code ExpiryQueue}. */
record TenantDeadLetterQueues(ActiveMQServer server, TenantName tenant) {
    private SimpleString deadLetterAddress() {
        return SimpleString.of(tenant.addressOf(BuiltInRouting.DEAD_LETTER_QUEUE.toString()));
    }

    private SimpleString expiryAddress() {
        return SimpleString.of(tenant.addressOf(BuiltInRouting.EXPIRY_QUEUE.toString()));
    }

    /** Returns true for the name of every tenant's queues, qualified or not, and for few other names. */
    static boolean mayInclude(String name) {
        return name.endsWith(".DLQ") || name.endsWith(".ExpiryQueue");
    }

    Stream<Queue> existing() {
        return Stream.of(deadLetterAddress(), expiryAddress())
                .map(server::locateQueue)
                .filter(Objects::nonNull);
    }

    boolean contains(SimpleString name) {
        return name.equals(deadLetterAddress()) || name.equals(expiryAddress());
    }

    /**
     * Returns the pattern that matches all addresses of the tenant, but not the address that equals the tenant's name.
     */
    String match() {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        return tenant.addressOf(wildcards.getSingleWord() + "." + wildcards.getAnyWords());
    }

    /** Routes the dead-lettered and expired messages of the matching addresses to these queues. */
    void configureFor(String match) {
        var settings = new AddressSettings()
                .setDeadLetterAddress(deadLetterAddress())
                .setExpiryAddress(expiryAddress())
                .setAutoCreateDeadLetterResources(false)
                .setAutoCreateExpiryResources(false);
        var configured = server.getConfiguration().getAddressSettings().get(match);
        if (configured != null) {
            settings.merge(configured);
        }
        server.getAddressSettingsRepository().addMatch(match, settings);
    }

    /** Creates the queues whose names this shard owns. */
    void create(TenantResolver owners) throws Exception {
        for (var name : List.of(deadLetterAddress(), expiryAddress())) {
            if (!owners.isForeign(name.toString())) {
                server.createQueue(QueueAddress.queue(name), true);
            }
        }
    }
}
