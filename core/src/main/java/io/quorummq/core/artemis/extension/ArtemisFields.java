/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import static io.quorummq.core.reflect.PrivateField.handle;
import static io.quorummq.core.reflect.PrivateField.named;
import static io.quorummq.core.reflect.PrivateField.type;

import io.netty.channel.EventLoopGroup;
import io.quorummq.core.reflect.PrivateField;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.activemq.artemis.core.client.impl.ClientSessionImpl;
import org.apache.activemq.artemis.core.client.impl.ClientSessionInternal;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.persistence.impl.journal.AbstractJournalStorageManager;
import org.apache.activemq.artemis.core.postoffice.impl.DivertBinding;
import org.apache.activemq.artemis.core.postoffice.impl.PostOfficeImpl;
import org.apache.activemq.artemis.core.postoffice.impl.WildcardAddressManager;
import org.apache.activemq.artemis.core.protocol.core.ServerSessionPacketHandler;
import org.apache.activemq.artemis.core.protocol.core.impl.RemotingConnectionImpl;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolHandler;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSession;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionCallback;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionState;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompProtocolManager;
import org.apache.activemq.artemis.core.protocol.stomp.StompSession;
import org.apache.activemq.artemis.core.protocol.stomp.VersionedStompFrameHandler;
import org.apache.activemq.artemis.core.remoting.impl.netty.HttpAcceptorHandler;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.security.impl.SecurityStoreImpl;
import org.apache.activemq.artemis.core.server.cluster.impl.BridgeImpl;
import org.apache.activemq.artemis.core.server.impl.ActiveMQServerImpl;
import org.apache.activemq.artemis.core.server.impl.MessageGroups;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.core.server.management.impl.ManagementServiceImpl;
import org.apache.activemq.artemis.core.settings.impl.HierarchicalObjectRepository;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPSessionCallback;
import org.apache.activemq.artemis.protocol.amqp.connect.mirror.AckManager;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.selector.filter.BooleanExpression;
import org.apache.activemq.artemis.selector.filter.LogicExpression;
import org.apache.activemq.artemis.spi.core.protocol.AbstractRemotingConnection;
import org.apache.activemq.artemis.utils.SizeAwareMetric;
import org.apache.activemq.artemis.utils.actors.Actor;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.apache.activemq.artemis.utils.actors.ProcessorBase;
import org.apache.activemq.artemis.utils.collections.LinkedList;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.apache.qpid.proton.codec.CompositeReadableBuffer;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.engine.impl.ConnectionImpl;
import org.apache.qpid.proton.engine.impl.DeliveryImpl;
import org.apache.qpid.proton.engine.impl.FrameWriterBuffer;
import org.apache.qpid.proton.engine.impl.LinkImpl;
import org.apache.qpid.proton.engine.impl.TransportImpl;

/**
 * All private fields of Artemis and Proton-J that the engine accesses. {@code docs/internals/upstream-dependencies.md}
 * gives the reason for each, and a test limits their number.
 */
public final class ArtemisFields {
    public static final Class<?> PAGE_ITERATOR =
            type("org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl$CursorIterator");
    private static final Class<?> OUTPUT_ADAPTOR = type("org.apache.qpid.proton.engine.impl.TransportOutputAdaptor");

    // Sessions and connections
    public static final VarHandle SERVER_SESSIONS = handle(ActiveMQServerImpl.class, "sessions", ConcurrentMap.class);
    /** Artemis' own counter, which its metrics and management API read. */
    public static final VarHandle AUTHORIZATION_SUCCESSES =
            handle(SecurityStoreImpl.class, "authorizationSuccessCount", long.class);

    public static final VarHandle ACCEPTOR_EVENT_LOOPS =
            handle(NettyAcceptor.class, "eventLoopGroup", EventLoopGroup.class);
    public static final PrivateField ACCEPTOR_PROTOCOL_HANDLER = named(NettyAcceptor.class, "protocolHandler");
    public static final PrivateField REPOSITORY_CACHE = named(HierarchicalObjectRepository.class, "cache");
    public static final VarHandle REPOSITORY_LOCK =
            handle(HierarchicalObjectRepository.class, "lock", ReentrantReadWriteLock.class);
    public static final VarHandle TRANSACTION_LOCK = handle(TransactionImpl.class, "timeoutLock", Object.class);
    public static final VarHandle TRANSACTION_OPERATIONS = handle(TransactionImpl.class, "operations", List.class);
    public static final VarHandle TRANSACTION_IS_STORED =
            handle(TransactionImpl.class, "containsPersistent", boolean.class);
    public static final VarHandle TRANSACTION_STORE_OPERATIONS =
            handle(TransactionImpl.class, "storeOperations", List.class);
    public static final VarHandle TRANSACTION_DEFERRED =
            handle(TransactionImpl.class, "delayedRunnable", Runnable.class);
    public static final PrivateField TRANSACTION_ID = named(TransactionImpl.class, "id");
    public static final VarHandle CONNECTION_EXECUTOR =
            handle(AbstractRemotingConnection.class, "executor", Executor.class);
    public static final VarHandle CONSUMER_LOCK = handle(ServerConsumerImpl.class, "lock", Object.class);
    public static final VarHandle CONSUMER_MESSAGES = handle(ServerConsumerImpl.class, "deliveringRefs", Deque.class);
    public static final VarHandle CORE_CALL_EXECUTOR =
            handle(ServerSessionPacketHandler.class, "callExecutor", ArtemisExecutor.class);
    public static final VarHandle HTTP_TUNNEL_EXECUTOR =
            handle(HttpAcceptorHandler.class, "executor", ExecutorService.class);

    // Queues and paging
    public static final PrivateField ADDRESS_MANAGER = named(PostOfficeImpl.class, "addressManager");
    public static final PrivateField WILDCARD_ADDRESS_MAP = named(WildcardAddressManager.class, "addressMap");
    public static final PrivateField MANAGEMENT_REGISTRIES = named(ManagementServiceImpl.class, "registries");
    /** Artemis' accessor copies all records of a kind, which would make loading the queues take quadratic time. */
    public static final VarHandle KEY_VALUE_PAIRS =
            handle(AbstractJournalStorageManager.class, "mapPersistedKeyValuePairs", ConcurrentMap.class);

    public static final PrivateField BINDING_DIVERT = named(DivertBinding.class, "divert");
    public static final PrivateField MIRROR_ID_SUPPLIER = named(AckManager.class, "referenceIDSupplier");
    public static final VarHandle QUEUE_DEPAGE_LOCK = handle(QueueImpl.class, "depageLock", ReentrantLock.class);
    public static final VarHandle QUEUE_DELIVER_LOCK = handle(QueueImpl.class, "deliverLock", ReentrantLock.class);
    public static final VarHandle QUEUE_GROUPS = handle(QueueImpl.class, "groups", MessageGroups.class);
    public static final PrivateField QUEUE_MESSAGES = named(QueueImpl.class, "messageReferences");
    /**
     * The size of the waiting messages. Unlike the queue's public counters, it includes messages that were read but not
     * yet added to its list.
     */
    public static final VarHandle QUEUE_MEMORY_SIZE = handle(QueueImpl.class, "queueMemorySize", SizeAwareMetric.class);

    public static final VarHandle PAGE_MESSAGES = handle(Page.class, "messages", LinkedList.class);
    public static final VarHandle PAGE_MESSAGE_COUNT = handle(Page.class, "numberOfMessages", int.class);
    /** The message that {@code tryNext} has found. */
    public static final VarHandle PAGE_ITERATOR_NEXT = handle(PAGE_ITERATOR, "cachedNext", PagedReference.class);
    /**
     * The skipped messages whose transactions have since been committed. The collection is a list and serves as its own
     * lock.
     */
    public static final VarHandle PAGE_ITERATOR_SKIPPED = handle(PAGE_ITERATOR, "redeliveries", Queue.class);

    // Flow control
    public static final VarHandle EXECUTOR_TASKS = handle(ProcessorBase.class, "tasks", Queue.class);
    public static final VarHandle CONNECTION_DATA_RECEIVED =
            handle(AbstractRemotingConnection.class, "dataReceived", boolean.class);
    public static final VarHandle CORE_CHANNELS = handle(RemotingConnectionImpl.class, "channels", Map.class);
    public static final VarHandle CORE_PACKET_ACTOR =
            handle(ServerSessionPacketHandler.class, "packetActor", Actor.class);
    public static final VarHandle CONSUMER_PRE_ACKNOWLEDGES =
            handle(ServerConsumerImpl.class, "preAcknowledge", boolean.class);
    public static final PrivateField CONSUMER_STREAMS = named(ServerConsumerImpl.class, "supportLargeMessage");
    public static final PrivateField CONSUMER_STREAM = named(ServerConsumerImpl.class, "largeMessageDeliverer");
    public static final PrivateField STREAM_REFERENCE =
            named(type(ServerConsumerImpl.class.getName() + "$CoreLargeMessageDeliverer"), "ref");
    public static final VarHandle AMQP_SESSION_EXECUTOR =
            handle(AMQPSessionCallback.class, "sessionExecutor", Executor.class);
    public static final VarHandle MQTT_ACTOR = handle(MQTTProtocolHandler.class, "mqttMessageActor", Actor.class);

    /** The credit of a consumer's link, less the messages that are about to be written. */
    public static final VarHandle AMQP_LINK_CREDITS = handle(ProtonServerSenderContext.class, "credits", int.class);

    // Messages and selectors
    public static final VarHandle CORE_PROPERTIES_POSITION = handle(CoreMessage.class, "propertiesLocation", int.class);
    public static final VarHandle CORE_PROPERTIES = handle(CoreMessage.class, "properties", TypedProperties.class);
    public static final VarHandle AMQP_ANNOTATIONS =
            handle(AMQPMessage.class, "messageAnnotations", MessageAnnotations.class);
    public static final VarHandle AMQP_PROPERTIES = handle(AMQPMessage.class, "properties", Properties.class);
    public static final VarHandle AMQP_APPLICATION_PROPERTIES =
            handle(AMQPMessage.class, "applicationProperties", ApplicationProperties.class);
    public static final VarHandle FILTER_EXPRESSION =
            handle(FilterImpl.class, "booleanExpression", BooleanExpression.class);
    public static final VarHandle LOGIC_TERMS = handle(LogicExpression.class, "expressions", List.class);
    public static final PrivateField LIKE_REGEX = named(
            type("org.apache.activemq.artemis.selector.filter.ComparisonExpression$LikeExpression"), "likePattern");
    public static final PrivateField FILTERED_MESSAGE =
            named(type("org.apache.activemq.artemis.core.filter.impl.FilterImpl$FilterableServerMessage"), "message");

    // AMQP
    public static final VarHandle AMQP_CONNECTION_PROPERTIES =
            handle(AMQPConnectionContext.class, "connectionProperties", Map.class);
    public static final VarHandle PROTON_REMOTE_CONTAINER =
            handle(ConnectionImpl.class, "_remoteContainer", String.class);
    public static final VarHandle PROTON_DRAIN = handle(LinkImpl.class, "_drain", boolean.class);
    public static final VarHandle PROTON_DECODER = handle(TransportImpl.class, "_decoder", DecoderImpl.class);
    public static final VarHandle PROTON_DELIVERY_DATA =
            handle(DeliveryImpl.class, "_dataBuffer", CompositeReadableBuffer.class);
    public static final PrivateField PROTON_FRAME_PARSER = named(TransportImpl.class, "_frameParser");
    public static final VarHandle PROTON_INPUT_BUFFER =
            handle(PROTON_FRAME_PARSER.field().getType(), "_inputBuffer", ByteBuffer.class);
    public static final PrivateField PROTON_FRAME_WRITER = named(TransportImpl.class, "_frameWriter");
    public static final PrivateField PROTON_FRAME_BUFFER =
            named(PROTON_FRAME_WRITER.field().getType(), "frameBuffer");
    public static final VarHandle PROTON_FRAME_ARRAY = handle(FrameWriterBuffer.class, "array", byte[].class);
    public static final PrivateField PROTON_OUTPUT = named(TransportImpl.class, "_outputProcessor");
    public static final PrivateField PROTON_OUTPUT_BUFFER = named(OUTPUT_ADAPTOR, "_outputBuffer");
    public static final PrivateField PROTON_OUTPUT_HEAD = named(OUTPUT_ADAPTOR, "_head");

    // MQTT
    public static final VarHandle MQTT_SESSION = handle(MQTTProtocolHandler.class, "session", MQTTSession.class);
    public static final VarHandle MQTT_STATE = handle(MQTTSession.class, "state", MQTTSessionState.class);
    public static final VarHandle MQTT_SERVER_SESSION =
            handle(MQTTSession.class, "serverSession", ServerSessionImpl.class);
    public static final VarHandle MQTT_CALLBACK =
            handle(MQTTSession.class, "sessionCallback", MQTTSessionCallback.class);
    public static final PrivateField MQTT_STORES_SUBSCRIPTIONS =
            named(MQTTStateManager.class, "subscriptionPersistenceEnabled");
    public static final VarHandle MQTT_SESSION_STATES = handle(MQTTStateManager.class, "sessionStates", Map.class);

    // STOMP
    public static final VarHandle STOMP_FRAME_HANDLER =
            handle(StompConnection.class, "frameHandler", VersionedStompFrameHandler.class);
    public static final PrivateField STOMP_SESSIONS = named(StompProtocolManager.class, "sessions");
    public static final VarHandle SESSION_HAS_PREFIXES =
            handle(ServerSessionImpl.class, "prefixEnabled", boolean.class);
    public static final VarHandle STOMP_UNACKNOWLEDGED = handle(StompSession.class, "messagesToAck", Map.class);
    public static final VarHandle STOMP_SUBSCRIPTIONS = handle(StompSession.class, "subscriptions", Map.class);
    public static final PrivateField STOMP_SESSION_CONTEXT = named(StompSession.class, "sessionContext");

    public static final VarHandle BRIDGE_SESSION = handle(BridgeImpl.class, "session", ClientSessionInternal.class);
    public static final VarHandle CLIENT_CONFIRMATION_EXECUTOR =
            handle(ClientSessionImpl.class, "confirmationExecutor", Executor.class);

    private ArtemisFields() {}
}
