/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.reconnect;

import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQQueueExistsException;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateQueueMessage_V2;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.jspecify.annotations.Nullable;

/**
 * Gives the consumers of one core session a token that their client returns when it reconnects.
 *
 * <p>The client sends nothing else that identifies its previous connection. It does keep the description of the queue that
 * it gets for a new consumer. If that says non-durable or auto-created, it sends the description back as a request to
 * create the queue, just before it restores the consumer. The token precedes the group-first key in that description.
 * If the queue has another name than the client uses, that takes the place of the last-value key, so that restoring the
 * consumer needs no response from the queue's shard.
 */
public final class ReconnectTokens {
    private static final String PREFIX = "QMQ_RECONNECT_";
    private static final int UUID_CHARACTERS = 36;
    private static final SimpleString NO_QUEUE = SimpleString.of("");

    private final ReconnectRegistry registry;
    private final ServerSession session;
    private volatile @Nullable SimpleString queueOfNewConsumer;
    private volatile @Nullable SimpleString actualNameOfNewConsumer;
    private volatile @Nullable SimpleString actualNameOfRestoredConsumer;

    public ReconnectTokens(ReconnectRegistry registry, ServerSession session) {
        this.registry = registry;
        this.session = session;
    }

    /** Returns the interceptor for consumers that have no token. The random name of a temporary queue serves as theirs. */
    public static Interceptor interceptor() {
        return (packet, connection) -> {
            if (packet instanceof CreateQueueMessage_V2 restored
                    && !restored.isRequiresResponse()
                    && restored.isTemporary()
                    && isRandom(restored.getQueueName())
                    && !hasToken(restored.getGroupFirstKey())) {
                restored.setGroupFirstKey(withToken(restored.getQueueName().toString(), restored.getGroupFirstKey()));
            }
            return true;
        };
    }

    public void beforeCreateConsumer(SimpleString requested, SimpleString actual) {
        queueOfNewConsumer = requested;
        actualNameOfNewConsumer = actual.equals(requested) ? null : actual;
    }

    /** Returns the queue of the consumer that the client is restoring, if the client knows it by another name. */
    public @Nullable SimpleString takeActualName() {
        var name = actualNameOfRestoredConsumer;
        actualNameOfRestoredConsumer = null;
        return name;
    }

    /** Adds the token to the result of a query, if that is the response to a new consumer. */
    @SuppressWarnings("ReferenceEquality") // Only for that response does Artemis pass the same object again.
    public QueueQueryResult addTo(QueueQueryResult queue, SimpleString queried) {
        if (queried != queueOfNewConsumer
                || !queue.isExists()
                || !(session.getRemotingConnection() instanceof CoreRemotingConnection connection)) {
            return queue;
        }
        queueOfNewConsumer = null;
        var token = registry.tokenOf(connection);
        if (token.isPresent() && connection.getChannelVersion() >= PacketImpl.ARTEMIS_2_18_0_VERSION) {
            registry.register(connection, session.getUsername(), token.get());
            return describe(queue, token.get());
        }
        if (queue.isTemporary() && isRandom(queue.getName())) {
            registry.register(connection, session.getUsername(), queue.getName().toString());
        }
        return queue;
    }

    /** A queue that the client must not create is described as auto-created too, but without a name. */
    private QueueQueryResult describe(QueueQueryResult queue, String token) {
        var isRecreated = !queue.isDurable() || queue.isAutoCreated();
        var actual = actualNameOfNewConsumer;
        var described = QueueConfiguration.of(isRecreated ? queue.getName() : NO_QUEUE)
                .setAutoCreated(queue.isAutoCreated() || !isRecreated)
                .setGroupFirstKey(withToken(token, queue.getGroupFirstKey()))
                .setAddress(queue.getAddress())
                .setRoutingType(queue.getRoutingType())
                .setFilterString(queue.getFilterString())
                .setDurable(queue.isDurable())
                .setTemporary(queue.isTemporary())
                .setMaxConsumers(queue.getMaxConsumers())
                .setPurgeOnNoConsumers(queue.isPurgeOnNoConsumers())
                .setExclusive(queue.isExclusive())
                .setGroupRebalance(queue.isGroupRebalance())
                .setGroupRebalancePauseDispatch(queue.isGroupRebalancePauseDispatch())
                .setGroupBuckets(queue.getGroupBuckets())
                .setLastValue(queue.isLastValue())
                .setLastValueKey(
                        isRecreated || actual == null ? queue.getLastValueKey() : SimpleString.of(PREFIX + actual))
                .setNonDestructive(queue.isNonDestructive())
                .setConsumersBeforeDispatch(queue.getConsumersBeforeDispatch())
                .setDelayBeforeDispatch(queue.getDelayBeforeDispatch())
                .setAutoDelete(queue.isAutoDelete())
                .setAutoDeleteDelay(queue.getAutoDeleteDelay())
                .setAutoDeleteMessageCount(queue.getAutoDeleteMessageCount())
                .setRingSize(queue.getRingSize())
                .setEnabled(queue.isEnabled())
                .setConfigurationManaged(queue.isConfigurationManaged());
        return new QueueQueryResult(
                described,
                queue.getConsumerCount(),
                queue.getMessageCount(),
                queue.isAutoCreateQueues(),
                true,
                queue.getDefaultConsumerWindowSize());
    }

    /** Removes the token from a request to create a queue, and blocks until the connection that had it is gone. */
    public void redeem(QueueConfiguration request) throws ActiveMQException {
        if (!hasToken(request.getGroupFirstKey())
                || !(session.getRemotingConnection() instanceof CoreRemotingConnection connection)) {
            return;
        }
        var text = request.getGroupFirstKey().toString().substring(PREFIX.length());
        var key = text.substring(UUID_CHARACTERS);
        request.setGroupFirstKey(key.isEmpty() ? null : SimpleString.of(key));
        var actual = Objects.toString(request.getLastValueKey(), "");
        actualNameOfRestoredConsumer =
                actual.startsWith(PREFIX) ? SimpleString.of(actual.substring(PREFIX.length())) : null;
        var token = text.substring(0, UUID_CHARACTERS);
        if (token.equals(request.getName().toString())) {
            registry.replaceUnlessShared(connection, session.getUsername(), token);
        } else {
            registry.replacePrevious(connection, session.getUsername(), token);
        }
        if (!registry.awaitPrevious(connection) || request.getName().isEmpty()) {
            // The client expects no response, and Artemis would log any other error.
            throw new ActiveMQQueueExistsException("the restored consumer needs no new queue");
        }
    }

    private static boolean isRandom(SimpleString name) {
        return name.length() == UUID_CHARACTERS && TenantResolver.isGeneratedName(name.toString());
    }

    private static boolean hasToken(@Nullable SimpleString key) {
        return key != null
                && key.length() >= PREFIX.length() + UUID_CHARACTERS
                && key.toString().startsWith(PREFIX);
    }

    private static SimpleString withToken(String token, @Nullable SimpleString key) {
        return SimpleString.of(PREFIX + token + Objects.toString(key, ""));
    }
}
