/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import io.quorummq.core.artemis.protocol.session.ProtocolRules;
import io.quorummq.core.artemis.protocol.session.ResolvedName;
import io.quorummq.core.artemis.protocol.session.SessionNameResolver;
import io.quorummq.core.artemis.queue.ExclusiveConsumers;
import io.quorummq.core.artemis.security.DelegatedLogin;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQConnectionContext;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.ProducerInfo;
import org.jspecify.annotations.Nullable;

/** The special cases of OpenWire in a session. */
record OpenWireRules(ActiveMQServer server, SessionNameResolver names, RemotingConnection connection)
        implements ProtocolRules {
    /**
     * Rejects the consumer of a wildcard queue that nobody has created. ActiveMQ Classic would drain the matching queues,
     * whereas the new queue would get copies of their messages, which would then be processed twice.
     */
    @Override
    public void beforeAutoCreate(QueueConfiguration queue) throws Exception {
        if (queue.getRoutingType() == RoutingType.ANYCAST
                && !queue.isFqqn()
                && server.getConfiguration().getWildcardConfiguration().isWild(queue.getAddress())
                && lastCommand() instanceof ConsumerInfo
                && !names.session().executeQueueQuery(queue.getName()).isExists()) {
            throw missingQueueError("queue " + queue.getName()
                    + " does not exist, and a wildcard does not consume from the queues that it matches;"
                    + " list their names with commas, or create this queue to get copies of their messages");
        }
    }

    @Override
    public void onRemoteAutoCreate(QueueConfiguration queue) throws Exception {
        rejectNamesakeOfVirtualTopicQueue(queue);
        var others = names.remote()
                .filter(any ->
                        names.security().owners().isRemote(queue.getAddress().toString()));
        if (others.isPresent() && !queue.isFqqn() && lastCommand() instanceof ProducerInfo) {
            var sends = others.get().sends();
            sends.check(sends.to(queue.getAddress(), queue.getRoutingType(), true), null);
        }
    }

    /** Artemis has taken over the response to a send by then, and would never send the error. */
    @Override
    public void onAutoCreateFailure() {
        UnconfirmedProducers.onEarlyRejection(server, "the destination does not exist and cannot be created");
        if (connection instanceof OpenWireConnection client) {
            client.getContext().setDontSendReponse(false);
        }
    }

    @Override
    public boolean reportsRejection(Message message) {
        var command = lastCommand();
        return command != null && command.isResponseRequired();
    }

    @Override
    public boolean isList(SimpleString name) {
        return name.contains(',');
    }

    @Override
    public void onRejectedSend(Message message, boolean isTransacted, Exception rejection) {
        if (!(connection instanceof DelegatedLogin)) {
            new OpenWireComposites(server).reportRejection(connection, lastCommand(), message, isTransacted, rejection);
        }
    }

    /** The client ends a browse when the first of its queues has ended. */
    @Override
    public void beforeCreateBrowser() throws ActiveMQException {
        if (lastCommand() instanceof ConsumerInfo consumer
                && consumer.getDestination().isComposite()) {
            throw missingQueueError("a list of queues cannot be browsed; browse each queue separately");
        }
    }

    private AMQConnectionContext context() {
        return ((OpenWireConnection) connection).getContext();
    }

    private @Nullable Command lastCommand() {
        return OpenWireCommands.current(connection);
    }

    @Override
    public void beforeCreateQueue(QueueConfiguration queue, ResolvedName address) throws Exception {
        rejectNamesakeOfVirtualTopicQueue(queue);
    }

    /**
     * Keeps a producer from creating {@code Consumer.NAME.VirtualTopic.X} on another shard than that of the topic. Consumers look
     * for this queue only at the topic, so they would never get the message.
     */
    private void rejectNamesakeOfVirtualTopicQueue(QueueConfiguration queue) throws Exception {
        var owners = names.security().owners();
        if (!owners.hasRanges(names.tenant())
                || connection instanceof DelegatedLogin
                || queue.getRoutingType() != RoutingType.ANYCAST
                || !queue.getName().equals(queue.getAddress())) {
            return;
        }
        var name = queue.getName().toString();
        var topic = addressOfConsumers(name);
        if (owners.shardOf(topic) != owners.shardOf(name)
                && !names.session()
                        .executeQueueQuery(CompositeAddress.toFullyQualified(queue.getName(), queue.getName()))
                        .isExists()) {
            throw missingQueueError(
                    "queue " + name + " belongs to a virtual topic; send to the topic " + topic + " instead");
        }
    }

    /** Returns the virtual topic to which the acceptor maps the consumers of a queue, or else the queue's name. */
    private String addressOfConsumers(String queue) {
        var mapped = context().getBroker().virtualTopicConsumerToFQQN(new ActiveMQQueue(queue));
        return CompositeAddress.extractAddressName(mapped.getPhysicalName());
    }

    @Override
    public boolean translatesSelectors() {
        return true;
    }

    @Override
    public boolean unsubscribesWithoutQuery() {
        return true;
    }

    @Override
    public boolean escapesSubscriptionNames() {
        return true;
    }

    @Override
    public boolean mayBeSubscribing(boolean followsTopicQuery) {
        return lastCommand() instanceof ConsumerInfo;
    }

    /**
     * Removes the tenant's prefix from the client id with which the name of a subscription begins. Artemis creates the queue under
     * the id that the client has sent, but unsubscribes under that of the connection.
     */
    @Override
    public Optional<SimpleString> queueToDelete(SimpleString name) {
        var prefix = names.tenant().value() + "\\.";
        var hasPrefix = !names.tenant().isDefault()
                && name.toString().startsWith(prefix)
                && server.locateQueue(names.queue(name)) == null;
        return Optional.of(hasPrefix ? SimpleString.of(name.toString().substring(prefix.length())) : name);
    }

    /**
     * Sends the error to the exception listener of a client that has reconnected. Such a client ignores the responses to
     * the commands with which it restores its consumers.
     */
    @Override
    public void onWrongShard(ActiveMQException error) {
        if (connection instanceof OpenWireConnection client
                && client.getContext().isReconnect()) {
            OpenWireCommands.report(client, new IllegalStateException(error.getMessage()));
        }
    }

    @Override
    public void onConsumerWithoutQueue(ActiveMQException error) {
        if (lastCommand() instanceof ConsumerInfo) {
            onWrongShard(error); // A restored consumer would not learn of this either.
        }
    }

    /** Artemis ignores the option {@code consumer.exclusive}, which has no effect on a topic. */
    @Override
    public int consumerPriority(int requested) {
        // For a client of another shard, that shard has chosen the priority.
        var isExclusive = lastCommand() instanceof ConsumerInfo consumer
                && consumer.isExclusive()
                && consumer.getDestination().isQueue();
        return isExclusive ? ExclusiveConsumers.priority((byte) requested) : requested;
    }

    @Override
    public void beforeSend(Message message) {
        OpenWireMessageSize.restore(message);
        // The no-local filter of a durable subscription has the client ID without the tenant's prefix.
        var id = names.tenant().isDefault() ? null : connection.getClientID();
        if (id != null && id.equals(message.getStringProperty(MessageUtil.CONNECTION_ID_PROPERTY_NAME))) {
            message.putStringProperty(
                    MessageUtil.CONNECTION_ID_PROPERTY_NAME, names.tenant().nameOf(id));
        }
    }

    /** Artemis also creates the temporary queue to which a client replies. The client's own begin with its connection id. */
    @Override
    public boolean ownsTemporaryQueue(SimpleString name) {
        return name.toString().startsWith(context().getConnectionId() + ":");
    }
}
