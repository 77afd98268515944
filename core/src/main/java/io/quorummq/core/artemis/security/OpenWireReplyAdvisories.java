/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.message.OpenWire;
import java.lang.reflect.Array;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the advisories about temporary destinations for users with address roles or in a tenant. An ActiveMQ Classic client subscribes
 * to them when it connects, and sends only to destinations that they have announced. Anyone who knows such a name can use
 * it, so these users learn only the reply addresses of the messages that they receive.
 *
 * <p>Advisories do not pass between shards, so the other users of a spread tenant learn these addresses in addition.
 */
public final class OpenWireReplyAdvisories {
    private static final Logger LOG = LoggerFactory.getLogger(OpenWireReplyAdvisories.class);
    private static final String TOPIC = OpenWire.ADVISORY_PREFIX + "TempQueue";
    private static final String SUBSCRIBED = TOPIC + "," + OpenWire.ADVISORY_PREFIX + "TempTopic";
    private static final int ADDRESSES_PER_USER_MAX = 10_000;
    private static final int NAME_CHARACTERS_MAX = 400;
    private static final byte ADDED = 0;
    private static final byte REMOVED = 1;

    private final ActiveMQServer server;
    private final CredentialSecurityManager security;
    private final Map<String, Audience> byUser = new ConcurrentHashMap<>();

    OpenWireReplyAdvisories(ActiveMQServer server, CredentialSecurityManager security) {
        this.server = server;
        this.security = security;
    }

    /** Takes over the consumer of a {@code ConsumerInfo} command if it is for these advisories. */
    void subscribe(Object consumer, RemotingConnection connection) throws ReflectiveOperationException {
        var user = CredentialSecurityManager.userOf(connection)
                .filter(name -> lacksAdvisories(name) || security.owners().hasRanges());
        var topics = get(consumer, "Destination");
        if (user.isEmpty() || topics == null || !SUBSCRIBED.equals(get(topics, "PhysicalName"))) {
            return;
        }
        if (lacksAdvisories(user.get())) {
            // Artemis accepts a consumer of an empty list of topics, and creates nothing for it.
            var none = create("ActiveMQTopic", TOPIC);
            var destination = type("ActiveMQDestination");
            set(none, "CompositeDestinations", destination.arrayType(), Array.newInstance(destination, 0));
            set(consumer, "Destination", destination, none);
        }
        var id = get(consumer, "ConsumerId");
        var audience = byUser.compute(user.get(), (name, known) -> {
            var joined = known == null ? new Audience() : known;
            if (joined.consumers.put(connection, id) == null) {
                connection.addCloseListener(() -> leave(name, connection));
            }
            return joined;
        });
        if (connection.isDestroyed()) {
            leave(user.get(), connection);
        }
        audience.replay(connection, id);
    }

    private boolean lacksAdvisories(String user) {
        return security.hasAddressRole(user) || !security.tenantOf(user).isDefault();
    }

    private void leave(String user, RemotingConnection connection) {
        byUser.computeIfPresent(user, (name, audience) -> {
            audience.consumers.remove(connection);
            return audience.consumers.isEmpty() ? null : audience;
        });
    }

    /** Announces the reply address in a {@code MessageDispatch} command that is about to be sent. */
    public void beforeDispatch(Object dispatch, RemotingConnection connection) {
        if (byUser.isEmpty()) {
            return;
        }
        try {
            var audience = CredentialSecurityManager.userOf(connection).map(byUser::get);
            var message = audience.isEmpty() ? null : get(dispatch, "Message");
            var address = message == null ? null : get(message, "ReplyTo");
            if (address != null
                    && type("ActiveMQTempDestination").isInstance(address)
                    && address.toString().length() <= NAME_CHARACTERS_MAX
                    && !isAnnouncedByArtemis(address, connection)) {
                audience.orElseThrow().announce(address);
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("Failed to announce a reply address to {}, which cannot reply", connection.getRemoteAddress(), e);
        }
    }

    private boolean isAnnouncedByArtemis(Object address, RemotingConnection connection)
            throws ReflectiveOperationException {
        return CredentialSecurityManager.userOf(connection)
                        .filter(this::lacksAdvisories)
                        .isEmpty()
                && server.getAddressInfo(SimpleString.of((String) get(address, "PhysicalName"))) != null;
    }

    private static void send(RemotingConnection connection, Object consumer, byte operation, Object address)
            throws ReflectiveOperationException {
        // A client keeps track of its own destinations.
        if (get(consumer, "ConnectionId").equals(get(address, "ConnectionId"))) {
            return;
        }
        var destination = type("ActiveMQDestination");
        var event = type("DestinationInfo")
                .getConstructor(type("ConnectionId"), byte.class, destination)
                .newInstance(null, operation, address);
        var message = type("ActiveMQMessage").getConstructor().newInstance();
        set(message, "MessageId", type("MessageId"), create("MessageId", consumer + ":1"));
        set(message, "DataStructure", type("DataStructure"), event);
        var dispatch = type("MessageDispatch").getConstructor().newInstance();
        set(dispatch, "ConsumerId", type("ConsumerId"), consumer);
        set(dispatch, "Destination", destination, create("ActiveMQTopic", TOPIC));
        set(dispatch, "Message", type("Message"), message);
        connection.getClass().getMethod("dispatch", type("Command")).invoke(connection, dispatch);
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName("org.apache.activemq.command." + name);
    }

    private static Object create(String type, String text) throws ReflectiveOperationException {
        return type(type).getConstructor(String.class).newInstance(text);
    }

    private static Object get(Object target, String property) throws ReflectiveOperationException {
        return target.getClass().getMethod("get" + property).invoke(target);
    }

    private static void set(Object target, String property, Class<?> type, Object value)
            throws ReflectiveOperationException {
        target.getClass().getMethod("set" + property, type).invoke(target, value);
    }

    /** The connections of one user. All learn each address, because a pool may use any of them for the reply. */
    private static final class Audience {
        private final Map<RemotingConnection, Object> consumers = new ConcurrentHashMap<>();
        private final Map<Object, Boolean> addressesByLastUse = new LinkedHashMap<>(16, 0.75f, true);

        synchronized void replay(RemotingConnection connection, Object consumer) throws ReflectiveOperationException {
            for (var address : addressesByLastUse.keySet()) {
                send(connection, consumer, ADDED, address);
            }
        }

        synchronized void announce(Object address) throws ReflectiveOperationException {
            if (addressesByLastUse.put(address, true) == null) {
                sendToAll(ADDED, address);
            }
            if (addressesByLastUse.size() > ADDRESSES_PER_USER_MAX) {
                var oldest = addressesByLastUse.keySet().iterator().next();
                addressesByLastUse.remove(oldest);
                sendToAll(REMOVED, oldest);
            }
        }

        private void sendToAll(byte operation, Object address) throws ReflectiveOperationException {
            for (var consumer : consumers.entrySet()) {
                send(consumer.getKey(), consumer.getValue(), operation, address);
            }
        }
    }
}
