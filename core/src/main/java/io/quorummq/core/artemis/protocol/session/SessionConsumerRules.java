/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.feature.remote.ConsumerRequest;
import io.quorummq.core.artemis.limit.SessionUsage;
import io.quorummq.core.artemis.protocol.reconnect.ReconnectTokens;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Local;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Remote;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.jspecify.annotations.Nullable;

/** Admits the consumers of a session, and creates each on the shard of its queue. */
final class SessionConsumerRules {
    private final TenantSession session;
    private final ClientAdmission admission;
    private final SessionUsage usage;
    private final ReconnectTokens reconnectTokens;

    /** The consumers that a protocol has created for its own purposes, without a permission check. */
    private final Set<Long> unchecked = ConcurrentHashMap.newKeySet();

    SessionConsumerRules(
            TenantSession session, ClientAdmission admission, SessionUsage usage, ReconnectTokens reconnectTokens) {
        this.session = session;
        this.admission = admission;
        this.usage = usage;
        this.reconnectTokens = reconnectTokens;
    }

    /** Creates a consumer. Returns null for a restored one that is suspended. */
    @Nullable
    ServerConsumer create(Request request, Creation local) throws Exception {
        admission.limits().texts().checkSelector(request.selector(), session.getRemotingConnection());
        var returned = reconnectTokens.takeActualName();
        var name = returned == null ? session.subscriptions().actualName(request.queue()) : returned;
        if (request.isBrowser()) {
            session.shardRules().protocol().beforeCreateBrowser();
        }
        var consumer =
                session.suspended().create(request.id(), name, isRestored -> open(request, name, isRestored, local));
        if (consumer != null) {
            session.subscriptions().onConsumer(request.queue(), name);
        }
        return consumer;
    }

    private ServerConsumer open(Request request, SimpleString name, boolean isRestored, Creation local)
            throws Exception {
        var id = request.id();
        var queue = session.names().requireVisibleQueue(name);
        if (isRestored) {
            queue = session.names().placeRestored(queue);
        }
        if (queue instanceof Local) {
            session.shardRules().requireLocalQueue(queue.name());
        }
        usage.addConsumer(id);
        reconnectTokens.beforeCreateConsumer(request.queue(), name);
        if (session.skipsPermissions() || !request.enforcesSecurity()) {
            unchecked.add(id);
        }
        try {
            return queue instanceof Remote remote
                    ? openRemote(request, remote, isRestored)
                    : openLocal(request, session.names().forArtemis(name, queue), local);
        } finally {
            if (session.locateConsumer(id) == null) {
                usage.removeLink(id);
                forget(id);
            }
        }
    }

    private ServerConsumer openRemote(Request request, Remote queue, boolean isRestored) throws Exception {
        var protocol = session.shardRules().protocol();
        var forOwner = new ConsumerRequest(
                request.id(),
                queue.name(),
                request.selector(),
                protocol.consumerPriority(request.priority()),
                request.isBrowser(),
                request.supportsLargeMessages(),
                request.credits(),
                protocol.consumerCreatesQueue(),
                isRestored);
        return session.add(queue.owners().createConsumer(forOwner, session::stateForRemoteConsumer));
    }

    private ServerConsumer openLocal(Request request, SimpleString queue, Creation local) throws Exception {
        if (needsPermission(request.id())) {
            session.queueRules().admitConsumer(session.removePrefix(queue), request.isBrowser());
        }
        var protocol = session.shardRules().protocol();
        return local.create(
                queue,
                protocol.consumerSelector(queue, request.selector()),
                protocol.consumerPriority(request.priority()));
    }

    boolean needsPermission(long consumer) {
        return !unchecked.contains(consumer);
    }

    void forget(long consumer) {
        unchecked.remove(consumer);
    }

    /** The arguments that the protocol has passed to the session. */
    record Request(
            long id,
            SimpleString queue,
            SimpleString selector,
            int priority,
            boolean isBrowser,
            boolean supportsLargeMessages,
            Integer credits,
            boolean enforcesSecurity) {}

    /** Artemis' own creation of a consumer. */
    interface Creation {
        ServerConsumer create(SimpleString queue, @Nullable SimpleString selector, int priority) throws Exception;
    }
}
