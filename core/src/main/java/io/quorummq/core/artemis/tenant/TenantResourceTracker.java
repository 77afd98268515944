/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.extension.OutboxName;
import io.quorummq.core.tenant.TenantName;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBindingPlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the addresses and bindings of each tenant incrementally. Limits are checked on network threads, which cannot
 * afford to iterate over all queues.
 */
final class TenantResourceTracker implements ActiveMQServerAddressPlugin, ActiveMQServerBindingPlugin {
    private final ActiveMQServer server;
    private final TenantResolver owners;
    private final Map<TenantName, TenantResources> holdings = new ConcurrentHashMap<>();

    TenantResourceTracker(ActiveMQServer server, TenantResolver owners) {
        this.server = server;
        this.owners = owners;
    }

    /**
     * Rebuilds the counts once all tenants are known. Everything that was loaded before then was attributed to the
     * default tenant.
     */
    void recount() {
        holdings.clear();
        server.getPostOffice().getAddresses().stream()
                .map(server::getAddressInfo)
                .filter(Objects::nonNull)
                .forEach(this::afterUpdateAddress);
        server.getPostOffice().getAllBindings().forEach(this::afterAddBinding);
    }

    TenantResources of(TenantName tenant) {
        return holdings.computeIfAbsent(
                tenant, first -> new TenantResources(new TenantDeadLetterQueues(server, tenant)));
    }

    void forget(TenantName tenant) {
        holdings.remove(tenant);
    }

    private TenantResources at(SimpleString address) {
        return of(owners.of(address.toString()));
    }

    /** Attributes an outbox to the tenant whose messages it holds. */
    private TenantResources holderOf(Binding binding) {
        return OutboxName.parse(binding.getAddress())
                .map(outbox -> of(outbox.tenant()))
                .orElseGet(() -> at(binding.getAddress()));
    }

    @Override
    public void afterAddAddress(AddressInfo address, boolean isLoaded) {
        afterUpdateAddress(address);
    }

    @Override
    public void afterUpdateAddress(@Nullable AddressInfo address) {
        if (address != null) {
            at(address.getName()).put(address);
        }
    }

    @Override
    public void afterRemoveAddress(SimpleString address, @Nullable AddressInfo removed) {
        at(address).removeAddress(address);
    }

    @Override
    public void afterAddBinding(Binding binding) {
        holderOf(binding).add(binding);
    }

    void afterUpdateQueue(Queue queue) {
        at(queue.getAddress()).update(queue.getName());
    }

    @Override
    public void afterRemoveBinding(Binding binding, @Nullable Transaction tx, boolean deletesData) {
        holderOf(binding).remove(binding);
    }
}
