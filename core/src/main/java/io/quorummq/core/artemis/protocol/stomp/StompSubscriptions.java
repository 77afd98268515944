/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.message.selector.SelectorDepthLimit;
import io.quorummq.core.artemis.message.selector.SelectorEquivalence;
import io.quorummq.core.artemis.protocol.session.SubscriptionRequest;
import io.quorummq.core.artemis.protocol.session.TenantSession;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.AutoCreateResult;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.stomp.ActiveMQStompException;
import org.apache.activemq.artemis.core.protocol.stomp.Stomp.Headers.Subscribe;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.protocol.stomp.StompPostReceiptFunction;
import org.apache.activemq.artemis.core.protocol.stomp.StompSession;
import org.apache.activemq.artemis.core.protocol.stomp.StompSubscription;
import org.apache.activemq.artemis.core.protocol.stomp.VersionedStompFrameHandler;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.artemis.utils.DestinationUtil;
import org.jspecify.annotations.Nullable;

/**
 * Handles SUBSCRIBE and UNSUBSCRIBE frames. The queue of a topic subscription is created here: Artemis would give it the default
 * routing type, with which it may never get a message, and would consume from a queue that has the topic's name.
 */
public final class StompSubscriptions {
    /** The address of another shard to which this thread is subscribing. */
    private static final ThreadLocal<@Nullable AddressInfo> REMOTE_ADDRESS = new ThreadLocal<>();

    private static final List<String> DURABLE_NAME_HEADERS = List.of(
            Subscribe.DURABLE_SUBSCRIPTION_NAME,
            "durable-subscriber-name",
            Subscribe.ACTIVEMQ_DURABLE_SUBSCRIPTION_NAME);
    private static final int NAME_CHARACTERS_MAX = 200;

    private final StompConnection connection;
    private final VersionedStompFrameHandler artemis;
    private final Map<Long, StompSubscription> subscriptions;
    private final ServerSession session;
    private final StompDestinations destinations;
    private final StompAckHandler acknowledgements;

    StompSubscriptions(
            StompConnection connection,
            VersionedStompFrameHandler artemis,
            StompSession session,
            StompDestinations destinations,
            StompAckHandler acknowledgements) {
        this.connection = connection;
        this.artemis = artemis;
        this.subscriptions = of(session);
        this.session = session.getCoreSession();
        this.destinations = destinations;
        this.acknowledgements = acknowledgements;
    }

    /** Returns the subscriptions of a session, keyed by consumer ID. */
    @SuppressWarnings("unchecked") // The cast matches Artemis' declaration.
    static Map<Long, StompSubscription> of(StompSession session) {
        return (Map<Long, StompSubscription>) ArtemisFields.STOMP_SUBSCRIPTIONS.get(session);
    }

    /** Handles a SUBSCRIBE frame and returns the function that starts delivery. */
    StompPostReceiptFunction subscribe(StompFrame request) throws Exception {
        destinations.choosePrefixes(request);
        var destination = StompDestinations.destinationOf(request);
        var address = session.removePrefix(destination);
        requireWithinLimits(request);
        if (Boolean.parseBoolean(request.getHeader("browser"))) {
            throw error("STOMP subscriptions cannot browse, and would remove the messages. Use the REST API instead");
        }
        var temporary = destinations.temporaryQueueFor(destination.toString());
        if (temporary.isPresent()) {
            return subscribeToTemporary(request, destination.toString(), temporary.get());
        }
        var remote = ((TenantSession) session).remoteAt(address);
        if (remote.isEmpty()) {
            return subscribe(request, destination, session.getAddress(destination));
        }
        var known = remote.get().findAddress(address).orElse(null);
        var type = destinations.isTopic(request, known) ? RoutingType.MULTICAST : RoutingType.ANYCAST;
        REMOTE_ADDRESS.set(known != null ? known : new AddressInfo(CompositeAddress.extractAddressName(address), type));
        try {
            return subscribe(request, destination, known);
        } finally {
            REMOTE_ADDRESS.remove();
        }
    }

    private StompPostReceiptFunction subscribeToTemporary(StompFrame request, String destination, String queue)
            throws Exception {
        var headers = request.getHeadersMap();
        var id = headers.computeIfAbsent(Subscribe.ID, missing -> "subscription/" + destination);
        headers.put(Subscribe.DESTINATION, queue);
        headers.put(Subscribe.SUBSCRIPTION_TYPE, RoutingType.ANYCAST.name());
        var start = subscribe(request, SimpleString.of(queue), null);
        StompMessageFrameFactory.setDestination(session.locateConsumer(find(id).getKey()), destination);
        return start;
    }

    /** Returns the address if this thread is subscribing to it on another shard. Artemis looks it up past the session. */
    public static @Nullable AddressInfo remoteAddressOfThisThread(SimpleString address) {
        var remote = REMOTE_ADDRESS.get();
        return remote != null && remote.getName().equals(CompositeAddress.extractAddressName(address)) ? remote : null;
    }

    private StompPostReceiptFunction subscribe(
            StompFrame request, SimpleString destination, @Nullable AddressInfo known) throws Exception {
        var headers = request.getHeadersMap();
        var address = session.removePrefix(destination);
        var id = headers.computeIfAbsent(Subscribe.ID, missing -> "subscription/" + address);
        if (headers.getOrDefault(Subscribe.ACK_MODE, Subscribe.AckModeValues.AUTO)
                .equals(Subscribe.AckModeValues.AUTO)) {
            // Only acknowledgements refill the window, so delivery would stop permanently.
            headers.remove(Subscribe.CONSUMER_WINDOW_SIZE);
            headers.remove(Subscribe.ACTIVEMQ_PREFETCH_SIZE);
        }
        var isTopic = destinations.isTopic(request, known);
        if (isTopic) {
            headers.put(Subscribe.SUBSCRIPTION_TYPE, RoutingType.MULTICAST.name());
        }
        var start = isTopic && !CompositeAddress.isFullyQualified(address)
                ? subscribeToTopic(request, id, address)
                : open(request);
        var prefix = session.getPrefix(destination);
        if (prefix != null) {
            StompMessageFrameFactory.setPrefix(session.locateConsumer(find(id).getKey()), prefix.toString());
        }
        return start;
    }

    /** Lets Artemis create the consumer, and adds the reason to its error. */
    private StompPostReceiptFunction open(StompFrame request) throws Exception {
        try {
            return artemis.onSubscribe(request);
        } catch (ActiveMQStompException e) {
            var reason = e.getCause() instanceof ActiveMQException cause ? cause.getMessage() : null;
            throw reason == null || reason.equals(e.getMessage())
                    ? e
                    : new ActiveMQStompException(connection, e.getMessage() + ": " + reason);
        }
    }

    /** Artemis parses the selector before the session sees it. */
    private void requireWithinLimits(StompFrame request) throws ActiveMQStompException {
        try {
            var limits = ((TenantSession) session).textLimits();
            limits.checkLabel("subscription id", request.getHeader(Subscribe.ID), connection);
            limits.checkSelector(request.getHeader(Subscribe.SELECTOR), connection);
            SelectorDepthLimit.check(SimpleString.of(request.getHeader(Subscribe.SELECTOR)));
        } catch (ActiveMQException e) {
            throw error(String.valueOf(e.getMessage()));
        }
    }

    private StompPostReceiptFunction subscribeToTopic(StompFrame request, String id, SimpleString topic)
            throws Exception {
        var durableName = durableName(request);
        if (durableName == null && asksForRabbitQueue(request)) {
            throw error(
                    "The headers durable, persistent and x-queue-name are not supported. Use durable-subscription-name"
                            + " with a client-id, or share the destination TOPIC::QUEUE");
        }
        if (durableName != null && connection.getClientID() == null) {
            throw error("A durable subscription needs a client-id header in the CONNECT frame");
        }
        if (session.checkAutoCreate(QueueConfiguration.of(topic).setRoutingType(RoutingType.MULTICAST))
                == AutoCreateResult.NOT_FOUND) {
            throw error("Topic " + topic + " does not exist");
        }
        return durableName == null
                ? consumeTopic(request, id, topic, null)
                : expecting(durableName, topic, () -> consumeTopic(request, id, topic, durableName));
    }

    private StompPostReceiptFunction consumeTopic(
            StompFrame request, String id, SimpleString topic, @Nullable String durableName) throws Exception {
        var existing = durableName == null ? null : durableQueue(durableName);
        if (existing != null) {
            requireUnchanged(existing, request, topic);
        }
        var isNew = existing == null && (durableName == null || !isLastQueryIncomplete());
        var queue = existing == null ? createQueue(request, topic, durableName) : existing.getName();
        request.getHeadersMap()
                .put(
                        Subscribe.DESTINATION,
                        CompositeAddress.toFullyQualified(topic, queue).toString());
        StompPostReceiptFunction start;
        try {
            start = open(request);
        } catch (Exception e) {
            if (isNew) {
                session.deleteQueue(queue, false);
            }
            throw e;
        }
        // From this entry, Artemis learns which queue to delete when a non-durable subscription ends.
        var entry = find(id);
        var created = entry.getValue();
        subscriptions.put(
                entry.getKey(),
                new StompSubscription(
                        id, created.getAck(), queue, true, created.isNoLocal(), created.getConsumerWindowSize()));
        if (existing != null && existing.getRoutingType() == RoutingType.ANYCAST) {
            repair(topic, queue);
        }
        return start;
    }

    /** A request without a selector resumes the subscription with the one that it has. */
    private void requireUnchanged(QueueQueryResult existing, StompFrame request, SimpleString topic)
            throws ActiveMQStompException {
        var subscription = "Durable subscription " + durableName(request);
        if (!existing.getAddress().equals(topic)) {
            throw error(subscription + " belongs to another topic. Unsubscribe it first");
        }
        var stored = existing.getFilterString();
        var selector = request.getHeadersMap().getOrDefault(Subscribe.SELECTOR, "");
        if (!selector.isBlank() && !SelectorEquivalence.hasSelector(stored, SimpleString.of(selector))) {
            throw new ActiveMQStompException(
                    connection,
                    "%s has %s instead of \"%s\". Unsubscribe it first"
                            .formatted(
                                    shown(subscription),
                                    stored == null ? "no selector" : "the selector \"" + shown(stored) + '"',
                                    shown(selector)));
        }
    }

    /** Returns whether RabbitMQ would give the subscription a queue that is durable or shared. */
    private static boolean asksForRabbitQueue(StompFrame request) {
        return request.hasHeader("x-queue-name")
                || Boolean.parseBoolean(request.getHeader("durable"))
                // Clients of other brokers send this alias without meaning it.
                || (Boolean.parseBoolean(request.getHeader("persistent"))
                        && "false".equals(request.getHeader("auto-delete")));
    }

    private SimpleString createQueue(StompFrame request, SimpleString topic, @Nullable String durableName)
            throws Exception {
        var queue = durableName == null
                ? QueueConfiguration.of(UUID.randomUUID().toString())
                        .setDurable(false)
                        .setTemporary(true)
                : QueueConfiguration.of(queueName(durableName));
        return session.createQueue(queue.setAddress(topic)
                        .setRoutingType(RoutingType.MULTICAST)
                        .setFilterString(SimpleString.of(filter(request))))
                .getName();
    }

    private @Nullable String filter(StompFrame request) {
        var selector = request.getHeader(Subscribe.SELECTOR);
        var headers = request.getHeadersMap();
        if (!Boolean.parseBoolean(headers.getOrDefault(Subscribe.NO_LOCAL, headers.get(Subscribe.ACTIVEMQ_NO_LOCAL)))) {
            return selector;
        }
        var ofOthers = "(%1$s IS NULL OR %1$s <> '%2$s')"
                .formatted(MessageUtil.CONNECTION_ID_PROPERTY_NAME, connection.getID());
        return selector == null ? ofOthers : "(" + selector + ") AND " + ofOthers;
    }

    /** Corrects the routing type of a durable subscription, which may be wrong in existing data. */
    private void repair(SimpleString topic, SimpleString name) throws Exception {
        var remote = ((TenantSession) session).remoteAt(topic);
        if (remote.isPresent()) {
            remote.get().makeMulticast(topic, name);
            return;
        }
        var server = connection.getManager().getServer();
        var local = server.locateQueue(name);
        if (local != null) {
            server.updateQueue(
                    QueueConfiguration.of(local.getQueueConfiguration()).setRoutingType(RoutingType.MULTICAST));
        }
    }

    /** Handles an UNSUBSCRIBE frame and returns an ERROR frame, or null on success. */
    @Nullable
    StompFrame unsubscribe(StompFrame request) throws Exception {
        destinations.choosePrefixes(request);
        var durableName = connection.getClientID() == null ? null : durableName(request);
        var durable = durableName == null ? null : expecting(durableName, null, () -> durableQueue(durableName));
        var others = ((TenantSession) session).remote();
        if (durableName != null && others.isPresent()) {
            try {
                others.get().requireCompleteQuery();
            } catch (ActiveMQException e) {
                throw error(String.valueOf(e.getMessage()));
            }
        }
        var remoteQueues = session.getServerConsumers().stream()
                .filter(consumer -> consumer instanceof RemoteConsumer
                        && consumer.getQueue().isTemporary())
                .filter(consumer -> Optional.ofNullable(subscriptions.get(consumer.getID()))
                        .filter(known -> known.isMulticast() && known.getID().equals(request.getHeader(Subscribe.ID)))
                        .isPresent())
                .map(ServerConsumer::getQueueName)
                .toList();
        var error = durableName == null
                ? artemis.onUnsubscribe(request)
                : expecting(durableName, null, () -> artemis.onUnsubscribe(request));
        // Artemis deletes the queue of a non-durable subscription only if this shard has it.
        for (var queue : remoteQueues) {
            if (error == null && session.executeQueueQuery(queue).isExists()) {
                session.deleteQueue(queue);
            }
        }
        acknowledgements.forgetUnsubscribed();
        // Artemis does not find the queue of a tenant, whose name has a prefix.
        if (error == null
                && durable != null
                && (session.executeQueueQuery(durable.getName()).isExists()
                        || (isLastQueryIncomplete() && others.orElseThrow().isRemote(durable.getAddress())))) {
            session.deleteQueue(durable.getName());
        }
        return error;
    }

    private boolean isLastQueryIncomplete() {
        return ((TenantSession) session)
                .remote()
                .filter(RemoteNames::isLastQueryIncomplete)
                .isPresent();
    }

    /** Runs work for which the session resolves the name of a durable subscription to its queue. */
    private <T extends @Nullable Object> T expecting(String durableName, @Nullable SimpleString topic, Callable<T> work)
            throws Exception {
        var ofJms = DestinationUtil.createQueueNameForSubscription(true, connection.getClientID(), durableName);
        var name = queueName(durableName);
        return ((TenantSession) session)
                .subscriptions()
                .expecting(new SubscriptionRequest(name, name, ofJms, topic, null), work);
    }

    /** Returns the queue of a durable subscription, or null if the subscription does not exist. */
    private @Nullable QueueQueryResult durableQueue(String durableName) throws Exception {
        var found = session.executeQueueQuery(queueName(durableName));
        if (found.isExists() && found.getName().equals(found.getAddress())) {
            throw error(found.getName() + " is a queue, not a durable subscription");
        }
        return found.isExists() ? found : null;
    }

    private SimpleString queueName(String durableName) {
        return SimpleString.of(connection.getClientID() + "." + durableName);
    }

    private static @Nullable String durableName(StompFrame request) {
        return DURABLE_NAME_HEADERS.stream()
                .filter(request::hasHeader)
                .findFirst()
                .map(request::getHeader)
                .orElse(null);
    }

    private Map.Entry<Long, StompSubscription> find(String id) {
        return subscriptions.entrySet().stream()
                .filter(entry -> entry.getValue().getID().equals(id))
                .findAny()
                .orElseThrow();
    }

    private ActiveMQStompException error(String message) {
        return new ActiveMQStompException(connection, shown(message));
    }

    private static String shown(CharSequence text) {
        return LineSanitizer.of(text.toString(), NAME_CHARACTERS_MAX);
    }
}
