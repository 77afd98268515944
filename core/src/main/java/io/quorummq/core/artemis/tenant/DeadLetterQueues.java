/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.part.QueueAddress;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;

/** Each tenant's own {@code DLQ} and {@code ExpiryQueue}. */
record DeadLetterQueues(ActiveMQServer server, TenantName tenant) {
    private SimpleString dead() {
        return SimpleString.of(tenant.addressOf("DLQ"));
    }

    private SimpleString expired() {
        return SimpleString.of(tenant.addressOf("ExpiryQueue"));
    }

    boolean include(SimpleString name) {
        return name.equals(dead()) || name.equals(expired());
    }

    /** What matches all addresses of the tenant, and not the address that is its bare name. */
    String match() {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        return tenant.addressOf(wildcards.getSingleWord() + "." + wildcards.getAnyWords());
    }

    /** Has them take what these addresses give up. */
    void serve(String match) {
        var settings = new AddressSettings()
                .setDeadLetterAddress(dead())
                .setExpiryAddress(expired())
                .setAutoCreateDeadLetterResources(false)
                .setAutoCreateExpiryResources(false);
        var configured = server.getConfiguration().getAddressSettings().get(match);
        if (configured != null) {
            settings.merge(configured);
        }
        server.getAddressSettingsRepository().addMatch(match, settings);
    }

    void create() throws Exception {
        for (var name : List.of(dead(), expired())) {
            server.createQueue(QueueAddress.queue(name), true);
        }
    }
}
