/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.limit.SessionUsage;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.AutoCreateResult;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.jspecify.annotations.Nullable;

/** The special cases of a protocol in a {@link TenantSession}. The defaults apply to a protocol without any, such as STOMP. */
public interface ProtocolRules {
    /** Selects the rules. A session that acts for a client of another shard has that client's protocol, but not its connection. */
    static ProtocolRules of(
            ActiveMQServer server, TenantSession session, ClientAdmission admission, SessionUsage usage) {
        var connection = session.getRemotingConnection();
        if (usage.isCore()) {
            return new CoreRules(server, session);
        }
        if (usage.isOpenWire()) {
            return OpenWireSupport.INSTALLED.orElseThrow().rules(session.names(), connection);
        }
        if (connection instanceof MQTTConnection) {
            return new MqttRules(admission.mqtt(), connection);
        }
        return connection instanceof ActiveMQProtonRemotingConnection ? new AmqpRules() : new ProtocolRules() {};
    }

    /** Returns what to report in place of a local queue that does not exist. */
    default Optional<QueueQueryResult> substituteQueue(SimpleString name) {
        return Optional.empty();
    }

    /** Returns what to report in place of this shard's bindings of an address. */
    default Optional<BindingQueryResult> substituteBindings(SimpleString address) throws Exception {
        return Optional.empty();
    }

    /** Rejects the auto-creation of a hidden address. Without an exception, most protocols would go on to query the server directly. */
    default AutoCreateResult rejectAutoCreate(ActiveMQException notFound) throws ActiveMQException {
        throw notFound;
    }

    /** Returns whether the name stands for several destinations. */
    default boolean isList(SimpleString name) {
        return false;
    }

    /** Called before the rejection of a send is passed to the protocol. */
    default void onRejectedSend(Message message, boolean isTransacted, Exception rejection) {}

    /** Called first for a request to auto-create a destination, which an exception ends. */
    default void beforeAutoCreate(QueueConfiguration queue) throws Exception {}

    /** Called when a destination is missing and has not been auto-created, whatever the reason. */
    default void onAutoCreateFailure() {}

    /** Returns whether the producer would learn that this message, which is in no transaction, was rejected. */
    default boolean reportsRejection(Message message) {
        return true;
    }

    /** Called when a queue is not auto-created because it belongs to another shard. */
    default void onRemoteAutoCreate(QueueConfiguration queue) throws Exception {}

    /** Called first for a request to create a queue, which an exception ends. */
    default void beforeCreateQueue(QueueConfiguration queue, ResolvedName address) throws Exception {}

    /** Returns the queue that a request to delete this name means, or an empty result if the request is to be ignored. */
    default Optional<SimpleString> queueToDelete(SimpleString name) {
        return Optional.of(name);
    }

    /** Returns whether a backslash precedes the dots of the client ID and the subscription name in a queue's name. */
    default boolean escapesSubscriptionNames() {
        return false;
    }

    /** Returns whether a client unsubscribes without a query, so that its name for the subscription must be looked up. */
    default boolean unsubscribesWithoutQuery() {
        return false;
    }

    /** Returns whether selectors are translated to the core syntax before the session gets them. */
    default boolean translatesSelectors() {
        return false;
    }

    /**
     * Returns whether the deletion of a subscription may be part of a request to subscribe.
     *
     * @param followsTopicQuery whether {@link TopicQueries} shows that the client is subscribing
     */
    default boolean mayBeSubscribing(boolean followsTopicQuery) {
        return false;
    }

    /** Returns whether another shard may auto-create the missing queue of a new consumer. */
    default boolean consumerCreatesQueue() {
        return true;
    }

    /** Called first for a request to create a browser, which an exception ends. */
    default void beforeCreateBrowser() throws ActiveMQException {}

    /** Returns the selector of the consumer that is being created for a queue of this shard. */
    default @Nullable SimpleString consumerSelector(SimpleString queue, @Nullable SimpleString requested) {
        return requested;
    }

    /** Returns the priority of the consumer that is being created. */
    default int consumerPriority(int requested) {
        return requested;
    }

    /** Called first for each message that the client sends. */
    default void beforeSend(Message message) {}

    /** Returns whether each send in a failed transaction gets the error, in addition to the commit. */
    default boolean rejectsSendsInFailedTransaction() {
        return true;
    }

    /** Called before a request fails because it needs a shard that the session cannot reach. */
    default void onWrongShard(ActiveMQException error) {}

    /** Called before the request for a consumer fails because its queue is missing. */
    default void onConsumerWithoutQueue(ActiveMQException error) {}

    default boolean hasTemporaryQueues() {
        return true;
    }

    /** Returns whether a temporary queue that is being auto-created is the client's own. */
    default boolean ownsTemporaryQueue(SimpleString name) {
        return true;
    }

    default ActiveMQException missingQueueError(String reason) {
        return new ActiveMQNonExistentQueueException(reason);
    }
}
