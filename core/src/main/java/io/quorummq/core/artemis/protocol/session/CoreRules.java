/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.artemis.feature.outbox.RemoteQueries;
import io.quorummq.core.artemis.feature.outbox.SendTarget;
import io.quorummq.core.artemis.protocol.reconnect.RestoringPackets;
import io.quorummq.core.artemis.protocol.session.ResolvedName.Remote;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQQueueExistsException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.utils.CompositeAddress;

/** The special cases of the core protocol, whose clients query and create their destinations themselves. */
record CoreRules(ActiveMQServer server, TenantSession session) implements ProtocolRules {
    @Override
    public boolean translatesSelectors() {
        return true;
    }

    /** The client would create a temporary queue that it cannot find, in order to send to it. */
    @Override
    public Optional<QueueQueryResult> substituteQueue(SimpleString name) {
        return session.remote().flatMap(others -> others.queryTemporary(name)).or(() -> withoutFallback(name));
    }

    /**
     * Reports a missing queue as usable, so that its producers and consumers are rejected. Otherwise the JMS client would silently
     * create and use a queue with the prefix of Artemis 1.x.
     */
    private Optional<QueueQueryResult> withoutFallback(SimpleString name) {
        var settings = server.getAddressSettingsRepository();
        var own = settings.getMatch(name.toString());
        if (own.isAutoCreateQueues() || !DeletionRules.isJmsSession(server, session)) {
            return Optional.empty();
        }
        var fallback = PacketImpl.OLD_QUEUE_PREFIX.concat(name);
        return server.locateQueue(fallback) == null
                        && settings.getMatch(fallback.toString()).isAutoCreateQueues()
                ? Optional.of(RemoteQueries.missingQueue(name, own))
                : Optional.empty();
    }

    /** The client would create a missing temporary queue, or report it without the reason. A producer must learn of a
     * missing destination now, because it does not wait for the response to a non-persistent send. */
    @Override
    public Optional<BindingQueryResult> substituteBindings(SimpleString address) throws Exception {
        session.subscriptions().onBindingQuery(address);
        if (session.shardRules().isRemoteTemporary(address)) {
            return Optional.of(RemoteQueries.bindings(address));
        }
        var others =
                session.remoteAt(address).filter(any -> session.shardRules().isRemote(address));
        var missing = others.isPresent()
                ? others.get().sends().findMissing(session.names().queue(address))
                : Optional.<SendTarget>empty();
        if (missing.isEmpty() && others.isPresent() && CompositeAddress.isFullyQualified(address)) {
            // A subscriber creates its named queue only if that is not listed.
            return Optional.of(RemoteQueries.withoutQueue(server, address, true))
                    .filter(BindingQueryResult::isAutoCreateQueues);
        }
        return missing.map(target -> RemoteQueries.withoutQueue(server, address, target.hasAddress()));
    }

    /** Keeps a producer independent of the shard that has its queue. */
    @Override
    public void beforeCreateQueue(QueueConfiguration queue, ResolvedName address) throws Exception {
        if (queue.isAutoCreated()
                && !queue.isTemporary()
                && session.shardRules().isForwarded(address)) {
            var missing = Optional.<SendTarget>empty();
            if (address instanceof Remote remote) {
                remote.owners().tryAutoCreate(session.queueRules().forOwner(queue));
                missing = remote.owners().sends().findMissing(address.name());
            }
            // A JMS client goes on after this error. If the queue is still missing, its first message or consumer
            // creates it.
            throw new ActiveMQQueueExistsException(
                    missing.map(SendTarget::reason).orElse("address " + address.name() + " is on another shard"));
        }
    }

    @Override
    public boolean escapesSubscriptionNames() {
        return true;
    }

    /** The resource adapter queries no topic, and never unsubscribes in the session of a message-driven bean. */
    @Override
    public boolean mayBeSubscribing(boolean followsTopicQuery) {
        return "inbound".equals(session.getMetaData("resource-adapter"))
                || (followsTopicQuery
                        && (DeletionRules.isJmsSession(server, session)
                                || RestoringPackets.isRestored(server, session)));
    }

    /** The protocol itself creates no queue for a consumer, but its JMS client would have done so. */
    @Override
    public boolean consumerCreatesQueue() {
        return DeletionRules.isJmsSession(server, session);
    }

    @Override
    public void beforeSend(Message message) {
        session.subscriptions().onSend();
        UnconfirmedProducers.beginCoreSend(message);
    }

    /** An error for each message would only be logged. */
    @Override
    public boolean rejectsSendsInFailedTransaction() {
        return false;
    }

    /** The rejection of a persistent message is worth a check even if the client does not wait for it. */
    @Override
    public boolean reportsRejection(Message message) {
        return message.isDurable()
                || UnconfirmedProducers.confirmationOf(session.getRemotingConnection(), message)
                        == Confirmation.AWAITED;
    }
}
