/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Hidden;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Local;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Remote;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.QueueQueryResult;

/** Queries and deletes a queue for a session, on whichever shard it is. */
record SessionQueueRequests(
        ActiveMQServer server,
        TenantSession session,
        ClosedConsumerTracker closedConsumers,
        Query localQuery,
        Deletion localDeletion) {
    /** Artemis' own query. */
    interface Query {
        QueueQueryResult of(SimpleString name) throws Exception;
    }

    /** Artemis' own deletion. */
    interface Deletion {
        void delete(SimpleString name, boolean enforceSecurity) throws Exception;
    }

    QueueQueryResult query(SimpleString name) throws Exception {
        var found = find(name);
        closedConsumers.queried(session.names().queue(session.removePrefix(name)));
        return found;
    }

    /** Works like {@link #query}, but does not count as a request of the client. */
    QueueQueryResult find(SimpleString name) throws Exception {
        var names = session.names();
        var own = names.queue(session.removePrefix(name));
        session.queueRules().checkName(own);
        var queue = names.resolveQueue(own);
        if (queue instanceof Hidden) {
            return names.queryHiddenQueue(own);
        }
        var local = localQuery.of(own);
        if (queue instanceof Remote remote) {
            var found = remote.owners().queryQueue(own);
            if (found.isPresent()) {
                return found.get();
            }
        } else {
            names.remote().ifPresent(RemoteNames::forgetLastQuery);
        }
        return local.isExists()
                ? local
                : session.shardRules().protocol().substituteQueue(own).orElse(local);
    }

    void delete(SimpleString requested, boolean enforceSecurity) throws Exception {
        var queue = session.names().requireVisibleQueue(requested);
        if (queue instanceof Local && server.locateQueue(queue.name()) == null) {
            session.shardRules().requireLocal(queue.name());
        }
        var own = session.names().forArtemis(requested, queue);
        if (closedConsumers.explainsDeletionOf(own)) {
            return;
        }
        if (queue instanceof Remote remote) {
            remote.owners().deleteQueue(remote.name(), true);
        } else {
            localDeletion.delete(own, enforceSecurity);
        }
    }
}
