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
 * All private fields of Artemis and Proton-J that the engine accesses. The comment of each gives the reason, and
 * {@code UpstreamFingerprintTest} limits their number.
 */
public final class ArtemisFields {
    public static final Class<?> PAGE_ITERATOR =
            type("org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl$CursorIterator");
    private static final Class<?> OUTPUT_ADAPTOR = type("org.apache.qpid.proton.engine.impl.TransportOutputAdaptor");

    // Sessions and connections
    /** Registers the sessions that are confined to a tenant, which Artemis does not create. */
    public static final VarHandle SERVER_SESSIONS = handle(ActiveMQServerImpl.class, "sessions", ConcurrentMap.class);
    /**
     * Artemis' own counter, which its metrics and management API read. It must also count the sends that skip password
     * hashing.
     */
    public static final VarHandle AUTHORIZATION_SUCCESSES =
            handle(SecurityStoreImpl.class, "authorizationSuccessCount", long.class);

    /** Runs the gateway's connections on the acceptor's threads, which close them when the engine stops. */
    public static final VarHandle ACCEPTOR_EVENT_LOOPS =
            handle(NettyAcceptor.class, "eventLoopGroup", EventLoopGroup.class);
    /** Replaced by a subclass that limits sockets before login, and detects disabled protocols. */
    public static final PrivateField ACCEPTOR_PROTOCOL_HANDLER = named(NettyAcceptor.class, "protocolHandler");
    /** Replaced by a cache of address settings and roles that has a limit. */
    public static final PrivateField REPOSITORY_CACHE = named(HierarchicalObjectRepository.class, "cache");
    /** Held to replace the configured settings and restore the stored and the tenants' settings in one step. */
    public static final VarHandle REPOSITORY_LOCK =
            handle(HierarchicalObjectRepository.class, "lock", ReentrantReadWriteLock.class);
    /** Held while the operations of a transaction are changed or rolled back early. */
    public static final VarHandle TRANSACTION_LOCK = handle(TransactionImpl.class, "timeoutLock", Object.class);
    /** Emptied to free the memory of an oversized transaction before its client ends it. */
    public static final VarHandle TRANSACTION_OPERATIONS = handle(TransactionImpl.class, "operations", List.class);
    /** Cleared after an early rollback, which has already undone the records. */
    public static final VarHandle TRANSACTION_IS_STORED =
            handle(TransactionImpl.class, "containsPersistent", boolean.class);
    /** Needed to roll back a commit that another shard has rejected. Artemis can defer a commit, but not fail it. */
    public static final VarHandle TRANSACTION_STORE_OPERATIONS =
            handle(TransactionImpl.class, "storeOperations", List.class);
    /** Tells whether a deferred commit is still pending, because Artemis drops it silently at a timeout. */
    public static final VarHandle TRANSACTION_DEFERRED =
            handle(TransactionImpl.class, "delayedRunnable", Runnable.class);
    /** Renewed after an early rollback, so that acknowledgements in flight start a new journal transaction. */
    public static final PrivateField TRANSACTION_ID = named(TransactionImpl.class, "id");
    /** Runs the work for an OpenWire transaction in order with the commands of its connection. */
    public static final VarHandle CONNECTION_EXECUTOR =
            handle(AbstractRemotingConnection.class, "executor", Executor.class);
    /** Guards the messages that a consumer holds. The public methods that read them can deadlock. */
    public static final VarHandle CONSUMER_LOCK = handle(ServerConsumerImpl.class, "lock", Object.class);
    /** The messages that a consumer holds. The public methods that read them race on another thread. */
    public static final VarHandle CONSUMER_MESSAGES = handle(ServerConsumerImpl.class, "deliveringRefs", Deque.class);
    /** Suspends and resumes a core consumer between two packets of its session. */
    public static final VarHandle CORE_CALL_EXECUTOR =
            handle(ServerSessionPacketHandler.class, "callExecutor", ArtemisExecutor.class);
    /** Shut down when an HTTP tunnel closes, because its thread would outlive the connection. */
    public static final VarHandle HTTP_TUNNEL_EXECUTOR =
            handle(HttpAcceptorHandler.class, "executor", ExecutorService.class);

    // Queues and paging
    /** Wrapped to reach outboxes, load deferred queues and check the lock order. Lookups have no extension point. */
    public static final PrivateField ADDRESS_MANAGER = named(PostOfficeImpl.class, "addressManager");
    /** Replaced by an index that matches an address against patterns without backtracking. */
    public static final PrivateField WILDCARD_ADDRESS_MAP = named(WildcardAddressManager.class, "addressMap");
    /** Replaced so that the lookup of a management control loads its deferred queue. */
    public static final PrivateField MANAGEMENT_REGISTRIES = named(ManagementServiceImpl.class, "registries");
    /** Artemis' accessor copies all records of a kind, which would make loading the queues take quadratic time. */
    public static final VarHandle KEY_VALUE_PAIRS =
            handle(AbstractJournalStorageManager.class, "mapPersistedKeyValuePairs", ConcurrentMap.class);

    /** Wrapped because Artemis has no hook for the copy that a divert makes. */
    public static final PrivateField BINDING_DIVERT = named(DivertBinding.class, "divert");
    /** Replaced so that a dual mirror finds a message under its first id after it has been in a delay bucket. */
    public static final PrivateField MIRROR_ID_SUPPLIER = named(AckManager.class, "referenceIDSupplier");
    /** Keeps a queue from reading pages during an operation. */
    public static final VarHandle QUEUE_DEPAGE_LOCK = handle(QueueImpl.class, "depageLock", ReentrantLock.class);
    /** Tells whether the current thread, or any, is delivering from a queue. */
    public static final VarHandle QUEUE_DELIVER_LOCK = handle(QueueImpl.class, "deliverLock", ReentrantLock.class);
    /** Replaced by a table that limits the number of message groups. */
    public static final VarHandle QUEUE_GROUPS = handle(QueueImpl.class, "groups", MessageGroups.class);
    /** Replaced by a list that shows the delivery loop only the next message of each ordered group. */
    public static final PrivateField QUEUE_MESSAGES = named(QueueImpl.class, "messageReferences");
    /**
     * The size of the waiting messages. Unlike the queue's public counters, it includes messages that were read but not
     * yet added to its list.
     */
    public static final VarHandle QUEUE_MEMORY_SIZE = handle(QueueImpl.class, "queueMemorySize", SizeAwareMetric.class);

    /** Replaced by a list whose messages can be evicted. */
    public static final VarHandle PAGE_MESSAGES = handle(Page.class, "messages", LinkedList.class);
    /** Initialized here, because Artemis no longer reads the whole page to count its messages. */
    public static final VarHandle PAGE_MESSAGE_COUNT = handle(Page.class, "numberOfMessages", int.class);
    /** The message that {@code tryNext} has found. It must not overtake earlier messages of its producer. */
    public static final VarHandle PAGE_ITERATOR_NEXT = handle(PAGE_ITERATOR, "cachedNext", PagedReference.class);
    /**
     * The skipped messages whose transactions have since been committed. The collection is a list and serves as its own
     * lock.
     */
    public static final VarHandle PAGE_ITERATOR_SKIPPED = handle(PAGE_ITERATOR, "redeliveries", Queue.class);

    // Flow control
    /** Shows the input that waits in an executor, whose queue Artemis does not limit. */
    public static final VarHandle EXECUTOR_TASKS = handle(ProcessorBase.class, "tasks", Queue.class);
    /** Set to keep a connection from timing out while it is not read. */
    public static final VarHandle CONNECTION_DATA_RECEIVED =
            handle(AbstractRemotingConnection.class, "dataReceived", boolean.class);
    /** Leads to the sessions of a core connection, whose waiting input is limited. */
    public static final VarHandle CORE_CHANNELS = handle(RemotingConnectionImpl.class, "channels", Map.class);
    /** The executor in which the input of a core session waits. */
    public static final VarHandle CORE_PACKET_ACTOR =
            handle(ServerSessionPacketHandler.class, "packetActor", Actor.class);
    /** Tells whether a large message is acknowledged before its delivery, in which case it must be streamed. */
    public static final VarHandle CONSUMER_PRE_ACKNOWLEDGES =
            handle(ServerConsumerImpl.class, "preAcknowledge", boolean.class);
    /** Set for each large message, to choose whether it is streamed. */
    public static final PrivateField CONSUMER_STREAMS = named(ServerConsumerImpl.class, "supportLargeMessage");
    /** Finds an unfinished stream, whose acknowledgement must be held. */
    public static final PrivateField CONSUMER_STREAM = named(ServerConsumerImpl.class, "largeMessageDeliverer");
    /** The message of an unfinished stream. */
    public static final PrivateField STREAM_REFERENCE =
            named(type(ServerConsumerImpl.class.getName() + "$CoreLargeMessageDeliverer"), "ref");
    /** The executor in which the input of an AMQP session waits. */
    public static final VarHandle AMQP_SESSION_EXECUTOR =
            handle(AMQPSessionCallback.class, "sessionExecutor", Executor.class);
    /** The executor in which the input of an MQTT connection waits, and on which its replacement handler runs. */
    public static final VarHandle MQTT_ACTOR = handle(MQTTProtocolHandler.class, "mqttMessageActor", Actor.class);

    /**
     * The credit of a consumer's link, less the messages that are about to be written. It is passed to the shard of the
     * queue, and the public methods only say whether there is any.
     */
    public static final VarHandle AMQP_LINK_CREDITS = handle(ProtonServerSenderContext.class, "credits", int.class);

    // Messages and selectors
    /** Locates the encoded properties, to check them before Artemis allocates memory for them. */
    public static final VarHandle CORE_PROPERTIES_POSITION = handle(CoreMessage.class, "propertiesLocation", int.class);
    /** Replaced if the encoded properties are unsafe to decode. */
    public static final VarHandle CORE_PROPERTIES = handle(CoreMessage.class, "properties", TypedProperties.class);
    /** Keeps the annotations that the broker has added to a large message in its copies. */
    public static final VarHandle AMQP_ANNOTATIONS =
            handle(AMQPMessage.class, "messageAnnotations", MessageAnnotations.class);
    /** Keeps the fields that the broker has set in a large message in its copies. */
    public static final VarHandle AMQP_PROPERTIES = handle(AMQPMessage.class, "properties", Properties.class);
    /** Keeps the properties that the broker has added to a large message in its copies. */
    public static final VarHandle AMQP_APPLICATION_PROPERTIES =
            handle(AMQPMessage.class, "applicationProperties", ApplicationProperties.class);
    /** The parsed filter, whose comparisons are corrected without changing its text. */
    public static final VarHandle FILTER_EXPRESSION =
            handle(FilterImpl.class, "booleanExpression", BooleanExpression.class);
    /** The operands of {@code AND} and {@code OR}, which are visited to correct and compare filters. */
    public static final VarHandle LOGIC_TERMS = handle(LogicExpression.class, "expressions", List.class);
    /** The backtracking expression of a {@code LIKE}, which is matched in linear time instead. */
    public static final PrivateField LIKE_REGEX = named(
            type("org.apache.activemq.artemis.selector.filter.ComparisonExpression$LikeExpression"), "likePattern");
    /** Gives a filter the fields that it cannot see otherwise, and the body for an {@code XPATH} selector. */
    public static final PrivateField FILTERED_MESSAGE =
            named(type("org.apache.activemq.artemis.core.filter.impl.FilterImpl$FilterableServerMessage"), "message");

    // AMQP
    /** Tells Qpid JMS the prefix of the tenant's names. */
    public static final VarHandle AMQP_CONNECTION_PROPERTIES =
            handle(AMQPConnectionContext.class, "connectionProperties", Map.class);
    /** The client id, which gets the tenant's prefix, and is replaced when the client is redirected. */
    public static final VarHandle PROTON_REMOTE_CONTAINER =
            handle(ConnectionImpl.class, "_remoteContainer", String.class);
    /** Returns the credit of a link before the broker closes it. Proton does that only for a drain. */
    public static final VarHandle PROTON_DRAIN = handle(LinkImpl.class, "_drain", boolean.class);
    /** Replaced by a decoder that checks each frame first. */
    public static final VarHandle PROTON_DECODER = handle(TransportImpl.class, "_decoder", DecoderImpl.class);
    /** The bytes of an incoming message, which are checked before they are decoded. */
    public static final VarHandle PROTON_DELIVERY_DATA =
            handle(DeliveryImpl.class, "_dataBuffer", CompositeReadableBuffer.class);
    /** Leads to the input buffer. */
    public static final PrivateField PROTON_FRAME_PARSER = named(TransportImpl.class, "_frameParser");
    /** Sized by traffic, because Proton would keep 256 KB of buffers for each connection. */
    public static final VarHandle PROTON_INPUT_BUFFER =
            handle(PROTON_FRAME_PARSER.field().getType(), "_inputBuffer", ByteBuffer.class);
    /** Leads to the buffer in which frames are encoded. */
    public static final PrivateField PROTON_FRAME_WRITER = named(TransportImpl.class, "_frameWriter");
    /** The buffer in which frames are encoded. */
    public static final PrivateField PROTON_FRAME_BUFFER =
            named(PROTON_FRAME_WRITER.field().getType(), "frameBuffer");
    /** The array of that buffer, which Proton never shrinks. */
    public static final VarHandle PROTON_FRAME_ARRAY = handle(FrameWriterBuffer.class, "array", byte[].class);
    /** Leads to the output buffer. */
    public static final PrivateField PROTON_OUTPUT = named(TransportImpl.class, "_outputProcessor");
    /** Sized by traffic, like the input buffer. */
    public static final PrivateField PROTON_OUTPUT_BUFFER = named(OUTPUT_ADAPTOR, "_outputBuffer");
    /** A view of the output buffer, which must be replaced with it. */
    public static final PrivateField PROTON_OUTPUT_HEAD = named(OUTPUT_ADAPTOR, "_head");

    // MQTT
    /** Gives the replacement handler access to Artemis' session. */
    public static final VarHandle MQTT_SESSION = handle(MQTTProtocolHandler.class, "session", MQTTSession.class);
    /** The state of the session, which is not public. */
    public static final VarHandle MQTT_STATE = handle(MQTTSession.class, "state", MQTTSessionState.class);
    /** The session through which the replacement handler sends and acknowledges. */
    public static final VarHandle MQTT_SERVER_SESSION =
            handle(MQTTSession.class, "serverSession", ServerSessionImpl.class);
    /** Replaced by a callback that keeps Artemis from storing its own packet ids. */
    public static final VarHandle MQTT_CALLBACK =
            handle(MQTTSession.class, "sessionCallback", MQTTSessionCallback.class);
    /** Turned off, because Artemis does not wait for its writes of subscriptions. */
    public static final PrivateField MQTT_STORES_SUBSCRIPTIONS =
            named(MQTTStateManager.class, "subscriptionPersistenceEnabled");
    /** Loaded by the engine, because Artemis deletes a session whose record has no expiry interval. */
    public static final VarHandle MQTT_SESSION_STATES = handle(MQTTStateManager.class, "sessionStates", Map.class);

    // STOMP
    /** Replaced by a handler that corrects acknowledgements, transactions, receipts and bodies. */
    public static final VarHandle STOMP_FRAME_HANDLER =
            handle(StompConnection.class, "frameHandler", VersionedStompFrameHandler.class);
    /** Replaced by a concurrent map. */
    public static final PrivateField STOMP_SESSIONS = named(StompProtocolManager.class, "sessions");
    /** Turned off for a frame whose destination is a stored name. */
    public static final VarHandle SESSION_HAS_PREFIXES =
            handle(ServerSessionImpl.class, "prefixEnabled", boolean.class);
    /** Needed to implement {@code NACK} and transactional acknowledgements. */
    public static final VarHandle STOMP_UNACKNOWLEDGED = handle(StompSession.class, "messagesToAck", Map.class);
    /** Needed to register the topic subscriptions whose queues the engine creates. */
    public static final VarHandle STOMP_SUBSCRIPTIONS = handle(StompSession.class, "subscriptions", Map.class);
    /** Replaced so that the receipts of a transaction and those of other frames cannot overtake each other. */
    public static final PrivateField STOMP_SESSION_CONTEXT = named(StompSession.class, "sessionContext");

    /** The session of a core bridge, whose handler for rejected sends is replaced to avoid a deadlock. */
    public static final VarHandle BRIDGE_SESSION = handle(BridgeImpl.class, "session", ClientSessionInternal.class);
    /** The executor on which a bridge can handle a rejected send without that deadlock. */
    public static final VarHandle CLIENT_CONFIRMATION_EXECUTOR =
            handle(ClientSessionImpl.class, "confirmationExecutor", Executor.class);

    private ArtemisFields() {}
}
