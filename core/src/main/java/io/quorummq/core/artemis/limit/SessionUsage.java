/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Counts one session with its producers and consumers. AMQP sessions and links are counted by their protocol handler
 * instead, because some have no counterpart in an Artemis session.
 *
 * <p>A core client expects no response when it creates a producer, and an OpenWire client expects none when it creates
 * a session. If these exceed a limit, they are created without being counted, and using them fails until there is
 * capacity.
 */
public final class SessionUsage {
    static final String CORE = "CORE";

    /** The delay before disconnecting, which lets Artemis finish the subscriptions of the current MQTT packet. */
    private static final Duration MQTT_DISCONNECT_DELAY = Duration.ofSeconds(1);

    private final ActiveMQServer server;
    private final ConnectionUsage connection;
    private final String protocol;
    private final boolean isLimited;

    /** The names of the counted producers and the ids of the counted consumers. */
    private final Set<Object> links = new HashSet<>();

    private final Set<String> uncountedProducers = new HashSet<>();
    private volatile boolean hasUncountedProducers;
    private boolean isCounted;
    private boolean isClosed;

    SessionUsage(ActiveMQServer server, ConnectionUsage connection) {
        this.server = server;
        this.connection = connection;
        this.protocol = connection.connection().getProtocolName();
        this.isLimited = !(connection.connection() instanceof ActiveMQProtonRemotingConnection);
    }

    /**
     * Counts the session.
     *
     * @param isOfClient false for the session that Artemis creates for each OpenWire connection
     */
    synchronized void open(boolean isOfClient) throws LimitExceededException {
        if (connection.connection() instanceof StompConnection stomp) {
            StompSessionCleaner.closeFinished(stomp);
        }
        try {
            countSession();
        } catch (LimitExceededException e) {
            connection.countRejection();
            if (!(isOpenWire() && isOfClient) && !isMqtt()) {
                throw connection.reportToClient(e);
            }
        }
    }

    private void countSession() throws LimitExceededException {
        if (isLimited && !isCounted) {
            connection.acquire(LimitedResource.SESSION);
            isCounted = true;
        }
    }

    public ConnectionUsage connection() {
        return connection;
    }

    public boolean isOpenWire() {
        return OpenWire.PROTOCOL.equals(protocol);
    }

    /**
     * Returns whether this is a core client, which sends transacted messages without waiting for responses and ignores
     * errors.
     */
    public boolean isCore() {
        return CORE.equals(protocol);
    }

    private boolean isMqtt() {
        return ErrorFrames.isMqtt(protocol);
    }

    /** Counts a consumer that is about to be created. */
    public synchronized void addConsumer(long id) throws LimitExceededException {
        try {
            addLink(id);
        } catch (LimitExceededException e) {
            if (!isMqtt()) {
                throw connection.reportToClient(e);
            }
            // If the consumer of an MQTT subscription cannot be created, Artemis deletes the subscription's queue and
            // its messages.
            BackgroundTasks.after(server.getScheduledPool(), MQTT_DISCONNECT_DELAY, () -> connection.reportToClient(e));
        }
    }

    /** Counts a producer that is about to be created. */
    public synchronized void addProducer(String name) {
        try {
            addLink(name);
        } catch (LimitExceededException e) {
            connection.countRejection();
            if (isOpenWire()) {
                throw new IllegalStateException(e.getMessage(), e); // The caller declares no checked exception.
            }
            uncountedProducers.add(name);
            hasUncountedProducers = true;
        }
    }

    /** Rejects a message from a producer that still exceeds a limit. */
    public void requireCounted(@Nullable String producer) throws LimitExceededException {
        if (hasUncountedProducers && producer != null) {
            countProducer(producer);
        }
    }

    private synchronized void countProducer(String name) throws LimitExceededException {
        if (uncountedProducers.contains(name)) {
            addLink(name);
            uncountedProducers.remove(name);
            hasUncountedProducers = !uncountedProducers.isEmpty();
        }
    }

    private void addLink(Object key) throws LimitExceededException {
        if (isLimited && !isClosed && !links.contains(key)) {
            countSession();
            connection.acquire(LimitedResource.LINK);
            links.add(key);
        }
    }

    /** Releases the producer with this name, or the consumer with this id. */
    public synchronized void removeLink(@Nullable Object key) {
        uncountedProducers.remove(key);
        if (links.remove(key)) {
            connection.release(LimitedResource.LINK);
        }
    }

    /** Releases the session and its remaining links; may be called repeatedly. */
    public synchronized void close() {
        isClosed = true;
        List.copyOf(links).forEach(this::removeLink);
        if (isCounted) {
            isCounted = false;
            connection.release(LimitedResource.SESSION);
        }
    }
}
