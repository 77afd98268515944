/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.protocol.session.TenantSession;
import io.quorummq.core.memory.BoundedMap;
import io.quorummq.core.message.NameRules;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.stomp.ActiveMQStompException;
import org.apache.activemq.artemis.core.protocol.stomp.Stomp;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Decides whether the destination of a STOMP frame is a queue or a topic, and translates reply addresses. */
final class StompDestinations {
    static final String QUEUE_PREFIX = "/queue/";
    static final String TOPIC_PREFIX = "/topic/";

    private static final String TEMPORARY_PREFIX = "/temp-queue/";
    private static final String JMS_TEMPORARY = "temp-";

    /** Artemis drops the colon if a client of STOMP 1.1 or later does not escape it. */
    private static final Pattern TEMPORARY_ADDRESS = Pattern.compile("temp-(?:queue|topic):?//");

    private static final int REMOTE_NAMES_MAX = 100;
    private static final String JMS_QUEUE = "queue://";
    private static final String JMS_TOPIC = "topic://";
    private static final Map<String, String> TO_JMS = Map.of(QUEUE_PREFIX, JMS_QUEUE, TOPIC_PREFIX, JMS_TOPIC);
    private static final Map<String, String> FROM_JMS = Map.of(
            JMS_QUEUE,
            QUEUE_PREFIX,
            JMS_TOPIC,
            TOPIC_PREFIX,
            JMS_TEMPORARY + JMS_QUEUE,
            QUEUE_PREFIX,
            JMS_TEMPORARY + JMS_TOPIC,
            TOPIC_PREFIX);

    private final ActiveMQServer server;
    private final ServerSession session;
    private final StompOptions options;

    /** Spares each send a request to another shard. */
    private final Map<SimpleString, Boolean> remoteNames = BoundedMap.lru(REMOTE_NAMES_MAX);

    /** The temporary queues of this connection, keyed by destination. The limit on its temporary queues applies. */
    private final Map<String, String> temporaryQueues = new HashMap<>();

    StompDestinations(ActiveMQServer server, ServerSession session, StompOptions options) {
        this.server = server;
        this.session = session;
        this.options = options;
    }

    /**
     * Replaces a temporary destination in a SEND frame with its actual name.
     *
     * @return false for a reply that is to be discarded, because its destination is gone and its sender asks for no receipt
     */
    boolean resolveTemporary(StompFrame send) throws ActiveMQStompException {
        var destination = destinationOf(send).toString();
        var own = temporaryQueues.get(destination);
        var name = own != null ? own : temporaryNameIn(destination);
        if (name == null) {
            return true;
        }
        // The session looks for it on the other shards.
        if (session.getAddress(SimpleString.of(name)) == null
                && ((TenantSession) session).remote().isEmpty()) {
            if (send.hasHeader(Stomp.Headers.RECEIPT_REQUESTED)) {
                throw new ActiveMQStompException("The temporary destination " + name + " no longer exists");
            }
            return false;
        }
        var type = destination.startsWith(JMS_TEMPORARY + "topic") ? RoutingType.MULTICAST : RoutingType.ANYCAST;
        send.getHeadersMap().put(Stomp.Headers.Send.DESTINATION, name);
        send.getHeadersMap().put(Stomp.Headers.Send.DESTINATION_TYPE, type.name());
        return true;
    }

    /** Returns the name in the reply address of a temporary queue or topic, or null for any other destination. */
    private static @Nullable String temporaryNameIn(String address) {
        var temporary = TEMPORARY_ADDRESS.matcher(address);
        if (!temporary.lookingAt()) {
            return null;
        }
        var name = address.substring(temporary.end());
        return NameRules.isGenerated(name) ? name : null;
    }

    /** Returns the connection's temporary queue that a destination stands for, which is created if necessary. */
    Optional<String> temporaryQueueFor(String destination) throws Exception {
        if (!temporaryQueues.containsKey(destination) && isPrivate(destination)) {
            ((TenantSession) session)
                    .textLimits()
                    .checkName(SimpleString.of(destination), session.getRemotingConnection());
            var name = UUID.randomUUID().toString();
            session.createQueue(QueueConfiguration.of(name)
                    .setAddress(name)
                    .setRoutingType(RoutingType.ANYCAST)
                    .setDurable(false)
                    .setTemporary(true));
            temporaryQueues.put(destination, name);
        }
        return Optional.ofNullable(temporaryQueues.get(destination));
    }

    private boolean isPrivate(String destination) throws ActiveMQStompException {
        return destination.startsWith(TEMPORARY_PREFIX)
                && destination.indexOf(',') < 0
                && session.getPrefix(SimpleString.of(destination)) == null
                && !exists(CompositeAddress.extractAddressName(SimpleString.of(destination)));
    }

    private String storedReplyTo(String header) throws ActiveMQStompException {
        var own = temporaryQueues.get(header);
        if (own != null) {
            return JMS_TEMPORARY + JMS_QUEUE + own;
        }
        if (isPrivate(header)) {
            throw new ActiveMQStompException("Subscribe to " + header + " before using it in reply-to");
        }
        return isLiteral(header) ? header : translate(header, TO_JMS);
    }

    /** Completes the headers of a SEND frame. */
    void prepareSend(StompFrame send) throws ActiveMQStompException {
        var headers = send.getHeadersMap();
        var replyTo = headers.get(Stomp.Headers.Send.REPLY_TO);
        if (replyTo != null) {
            headers.put(Stomp.Headers.Send.REPLY_TO, storedReplyTo(replyTo));
        }
        choosePrefixes(send);
        var destination = destinationOf(send);
        if (send.hasHeader(Stomp.Headers.Send.DESTINATION_TYPE)
                && session.getRoutingTypeFromPrefix(destination, null) != null) {
            // Artemis would prefer the header, which a client may have copied from a MESSAGE frame.
            headers.remove(Stomp.Headers.Send.DESTINATION_TYPE);
        }
        var stated = statedType(send, Stomp.Headers.Send.DESTINATION_TYPE);
        if (stated == null
                ? isTopicOnly(session.getAddress(destination))
                : stated.equals(RoutingType.MULTICAST.name())) {
            if (stated == null && defaultType(destination) == RoutingType.ANYCAST) {
                // Artemis would create a queue beside the topic, and the subscribers would not get the message.
                headers.put(Stomp.Headers.Send.DESTINATION_TYPE, RoutingType.MULTICAST.name());
            }
            if (!options.storesAsSent().test(session.removePrefix(destination).toString())) {
                // Messages are persistent by default, as in JMS. Otherwise, durable subscriptions would lose confirmed
                // messages in a failover.
                headers.putIfAbsent(Stomp.Headers.Send.PERSISTENT, "true");
            }
        }
        var contentType = headers.get(Stomp.Headers.CONTENT_TYPE);
        if (contentType != null && contentType.chars().allMatch(c -> c < 0x80)) {
            // Artemis stores the header in a property that AMQP and OpenWire consumers do not get as the content type.
            // AMQP allows only ASCII there.
            headers.put(AMQPMessageSupport.JMS_AMQP_CONTENT_TYPE, contentType);
        }
    }

    /** Turns the prefixes off for a frame whose destination is a literal name, and on for any other. */
    void choosePrefixes(StompFrame frame) throws ActiveMQStompException {
        var destination = frame.getHeader(Stomp.Headers.Send.DESTINATION);
        if (destination != null && !options.impliedPrefixes().isEmpty()) {
            ArtemisFields.SESSION_HAS_PREFIXES.set(session, !isLiteral(destination));
        }
    }

    /** Returns whether the destination is the whole name of a queue or topic, although it begins with a prefix. */
    private boolean isLiteral(String destination) throws ActiveMQStompException {
        if (options.impliedPrefixes().stream().noneMatch(destination::startsWith)) {
            return false;
        }
        if (!hasAllPrefixes()) {
            return true;
        }
        var name = CompositeAddress.extractAddressName(SimpleString.of(destination));
        ArtemisFields.SESSION_HAS_PREFIXES.set(session, false);
        try {
            return exists(name);
        } finally {
            ArtemisFields.SESSION_HAS_PREFIXES.set(session, true);
        }
    }

    /** A leader of release 0.5.0 would create the literal name, and strand what is stored under the name without prefix. */
    private boolean hasAllPrefixes() {
        return options.impliedPrefixes().isEmpty() || options.level().allows(FeatureLevel.STOMP_PREFIXES);
    }

    private boolean exists(SimpleString name) throws ActiveMQStompException {
        var owners = ((TenantSession) session).remoteAt(name).orElse(null);
        if (owners == null) {
            return session.getAddress(name) != null;
        }
        var known = remoteNames.get(name);
        if (known == null) {
            try {
                known = owners.findAddress(name).isPresent();
            } catch (Exception e) {
                throw new ActiveMQStompException("Failed to look up " + name + ": " + e.getMessage(), e);
            }
            remoteNames.put(name, known);
        }
        return known;
    }

    /** Returns whether a SUBSCRIBE frame is for a topic, given its address if that exists. */
    boolean isTopic(StompFrame subscribe, @Nullable AddressInfo address) throws ActiveMQStompException {
        var stated = statedType(subscribe, Stomp.Headers.Subscribe.SUBSCRIPTION_TYPE);
        if (stated != null) {
            return stated.equals(RoutingType.MULTICAST.name());
        }
        return address == null ? defaultType(destinationOf(subscribe)) == RoutingType.MULTICAST : isTopicOnly(address);
    }

    /** Returns the {@code reply-to} header for a stored reply address. A temporary one stays recognizable, so that a late reply creates no queue. */
    String replyTo(String stored) {
        var keepsPrefix = !hasAllPrefixes()
                || (temporaryNameIn(stored) != null && options.level().allows(FeatureLevel.STOMP_PREFIXES));
        return keepsPrefix ? stored : translate(stored, FROM_JMS);
    }

    /** Returns the destination of a frame, including its prefix. */
    static SimpleString destinationOf(StompFrame frame) throws ActiveMQStompException {
        var destination = frame.getHeader(Stomp.Headers.Send.DESTINATION);
        if (destination == null) {
            throw new ActiveMQStompException("A " + frame.getCommand() + " frame needs a destination header");
        }
        return SimpleString.of(destination);
    }

    private @Nullable String statedType(StompFrame frame, String header) throws ActiveMQStompException {
        return frame.hasHeader(header)
                ? frame.getHeader(header)
                : Objects.toString(session.getRoutingTypeFromPrefix(destinationOf(frame), null), null);
    }

    private RoutingType defaultType(SimpleString address) {
        return server.getAddressSettingsRepository()
                .getMatch(address.toString())
                .getDefaultAddressRoutingType();
    }

    private static boolean isTopicOnly(@Nullable AddressInfo address) {
        return address != null
                && address.getRoutingTypes().contains(RoutingType.MULTICAST)
                && !address.getRoutingTypes().contains(RoutingType.ANYCAST);
    }

    private static String translate(String address, Map<String, String> prefixes) {
        for (var prefix : prefixes.entrySet()) {
            if (address.startsWith(prefix.getKey())) {
                return prefix.getValue() + address.substring(prefix.getKey().length());
            }
        }
        return address;
    }
}
