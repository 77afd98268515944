/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.session;

import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.Owners;
import io.quorummq.core.tenant.TenantName;
import org.apache.activemq.artemis.api.core.ActiveMQAddressDoesNotExistException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Which addresses exist for a session, and where the queues are that it names. */
record SessionNames(
        ActiveMQServer server,
        CredentialSecurityManager security,
        @Nullable String user,
        TenantName tenant) {
    /** @param address may name a queue too: {@code address::queue} */
    boolean reaches(SimpleString address) {
        return !security.owners().areSeveral()
                || (security.reaches(user, CompositeAddress.extractAddressName(address))
                        && reachesQueue(queue(address)));
    }

    boolean reachesQueue(SimpleString name) {
        if (security.owners().areSeveral()
                && CompositeAddress.isFullyQualified(CompositeAddress.extractQueueName(name))) {
            return false;
        }
        var bound = server.getPostOffice().getBinding(name);
        if (bound != null) {
            return security.reaches(user, bound.getAddress());
        }
        var bare = CompositeAddress.extractQueueName(name);
        return Owners.isRandom(bare.toString()) || security.reaches(user, bare);
    }

    /** Clients make the names of subscriptions, which Artemis keeps in one space: a tenant's get its prefix. */
    SimpleString queue(SimpleString name) {
        if (tenant.isDefault()) {
            return name;
        }
        var own = SimpleString.of(
                Owners.queueOf(tenant, CompositeAddress.extractQueueName(name).toString()));
        return CompositeAddress.isFullyQualified(name)
                ? CompositeAddress.toFullyQualified(CompositeAddress.extractAddressName(name), own)
                : own;
    }

    /** The same whether somebody else has the address or nobody. */
    ActiveMQException missing(SimpleString address) {
        return new ActiveMQAddressDoesNotExistException("there is no address " + address
                + (tenant.isDefault() ? "" : "; those of this tenant begin with " + tenant.addressOf("")));
    }
}
