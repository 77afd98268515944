/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.ListCache;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.credential.Credentials;
import java.util.List;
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
 * Keeps each caller's lists of queues and topics until a queue, an address, a tenant or a permission changes. Lists without
 * temporary queues are kept apart, because some applications create one for every request.
 */
public final class CatalogLists implements EnginePart, ActiveMQServerAddressPlugin, ActiveMQServerBindingPlugin {
    private final ActiveMQServer server;
    private final Credentials accounts;
    private final ListCache permanent = new ListCache();
    private final ListCache withTemporary = new ListCache();

    public CatalogLists(ActiveMQServer server, Credentials accounts) {
        this.server = server;
        this.accounts = accounts;
    }

    @Override
    public void load() {
        server.getSecurityRepository().registerListener(this::invalidate);
    }

    /** Returns the cache for the lists that an account sees with its present roles. */
    public ListCache of(String account, boolean includeTemporary) {
        // Such a plugin can change roles without notifying the repository's listeners.
        if (!server.getConfiguration().getSecuritySettingPlugins().isEmpty()) {
            return new ListCache();
        }
        return (includeTemporary ? withTemporary : permanent).within(List.of(account, accounts.find(account)));
    }

    /** Discards all lists. */
    public void invalidate() {
        changed(false);
    }

    /** Discards the lists that could have a queue that was just added, updated or removed. */
    public void changed(Queue queue) {
        changed(queue.isTemporary());
    }

    private void changed(boolean isTemporary) {
        withTemporary.invalidate();
        if (!isTemporary) {
            permanent.invalidate();
        }
    }

    @Override
    public void afterAddBinding(Binding binding) {
        if (binding.getBindable() instanceof Queue queue) {
            changed(queue);
        }
    }

    @Override
    public void afterRemoveBinding(Binding binding, @Nullable Transaction tx, boolean deletesData) {
        afterAddBinding(binding);
    }

    @Override
    public void afterAddAddress(AddressInfo address, boolean isLoaded) {
        afterUpdateAddress(address);
    }

    @Override
    public void afterUpdateAddress(@Nullable AddressInfo address) {
        if (address != null) {
            changed(address.isTemporary());
        }
    }

    @Override
    public void afterRemoveAddress(SimpleString address, @Nullable AddressInfo removed) {
        afterUpdateAddress(removed);
    }
}
